//! The parts of a URL that no message may repeat.
//!
//! After one wrong sign, a password is parsed as a part of the user, the host, the path or another parameter. Looking for it would
//! miss some spellings. So a part is shown only if it is a plain name, and any other counts as unparsed. A server or a library may
//! quote such a part decoded, escaped or cut short, so its message is withheld if it has even the beginning of one of its words.

use super::decoded;
use tribunal_runner::Secrets;
use url::Url;

/// What stands for a part that is left out.
const GAP: &str = "...";

/// This many characters in a row are a quotation.
const QUOTATION: usize = 4;

const WITHHELD: &str =
    "(the message is withheld, because it quotes a part of the URL that may contain a password)";

#[derive(Clone, Default)]
pub(super) struct Unshown {
    /// The parts that are not plain names, as they were typed and decoded.
    unparsed: Vec<String>,
    /// The values of parameters that are keywords, paths or addresses. They are only masked.
    values: Vec<String>,
}

impl Unshown {
    /// A part as it may be shown. It is left out unless it is as expected.
    pub(super) fn unless<'p>(&mut self, is_as_expected: bool, part: &'p str) -> &'p str {
        if is_as_expected {
            return part;
        }
        self.unparsed.extend([part.to_owned(), decoded(part)].into_iter().filter(|part| !part.is_empty()));
        GAP
    }

    /// Adds the parameters and the fragment of a URL.
    pub(super) fn add_parameters(&mut self, url: &Url) {
        for (name, value) in url.query_pairs() {
            self.unless(is_keyword(&name) && !value.is_empty(), &name);
            if !names_secret(&name) {
                self.add_value(&value);
            }
        }
        self.unless(false, url.fragment().unwrap_or_default());
    }

    fn add_value(&mut self, value: &str) {
        // These share words with the messages about them, as `/etc/certs` does with `invalid certificate`.
        let is_location = is_plain(value) && value.contains(['.', '/']) || is_endpoint(value);
        if is_keyword(value) || is_location {
            self.values.push(value.into());
        } else {
            self.unless(false, value);
        }
    }

    /// A message of someone who was given the URL, without these parts.
    pub(super) fn screen(&self, message: &str) -> String {
        let parts = self.unparsed.iter().chain(&self.values).filter(|part| part.len() >= QUOTATION);
        let mut parts: Vec<&String> = parts.collect();
        // One may be inside another.
        parts.sort_by_key(|part| std::cmp::Reverse(part.len()));

        let rest = parts.iter().fold(message.to_owned(), |text, part| masked(&text, part));
        if self.unparsed.iter().any(|part| quotes(&rest, part)) { WITHHELD.into() } else { rest }
    }

    /// Keeps the unparsed parts out of all other texts of a run.
    pub(super) fn add_to(&self, secrets: &mut Secrets, shown: &str) {
        self.unparsed.iter().for_each(|part| secrets.add_unparsed(part, shown));
    }
}

/// Whether a part is a name or a path, without a sign that could join it to something else.
pub(super) fn is_plain(part: &str) -> bool {
    decoded(part).chars().all(|c| c.is_alphanumeric() || "._-/".contains(c))
}

/// Whether a value is an HTTP URL with nothing but a host, a port and a path.
fn is_endpoint(value: &str) -> bool {
    let rest = value.strip_prefix("http://").or(value.strip_prefix("https://"));
    let has_plain_path = Url::parse(value).is_ok_and(|url| is_plain(url.path()));
    has_plain_path && rest.is_some_and(|rest| rest.split([':', '[', ']']).all(is_plain))
}

fn is_keyword(part: &str) -> bool {
    part.chars().all(|c| c.is_ascii_lowercase() || "_-".contains(c))
}

/// Whether a parameter is a password in its right place.
pub(super) fn names_secret(name: &str) -> bool {
    ["pass", "secret", "token"].iter().any(|word| name.to_lowercase().contains(word))
}

/// A message without a part, except inside longer words.
fn masked(message: &str, part: &str) -> String {
    let (mut text, mut copied) = (String::new(), 0);
    for (start, _) in message.match_indices(part) {
        let end = start + part.len();
        if !message[..start].ends_with(char::is_alphanumeric)
            && !message[end..].starts_with(char::is_alphanumeric)
        {
            text.extend([&message[copied..start], GAP]);
            copied = end;
        }
    }
    text + &message[copied..]
}

/// Whether a message has the first characters of a part, or those after one of its signs. Endings of words agree by chance.
fn quotes(message: &str, part: &str) -> bool {
    let message = message.to_lowercase();
    let part = Vec::from_iter(format!(" {}", part.to_lowercase()).chars());

    let mut beginnings = part.windows(1 + QUOTATION).filter(|run| !run[0].is_alphanumeric());
    beginnings.any(|run| message.contains(&String::from_iter(&run[1..])))
}

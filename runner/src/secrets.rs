//! Keeps passwords out of histories and messages.
//!
//! Our own words never contain one, but a server or an adapter may quote what it was sent. Masking a password that could be an
//! ordinary word would give it away: `*** authentication failed`. So only a password that cannot appear by chance is masked in
//! place. Any other is looked for only in a message that may really quote it, which is then withheld as a whole.

/// A string of letters alone, or of digits alone, may be a word or a number up to this length.
const LONGEST_WORD: usize = 16;

/// Any string may appear by chance up to this length.
const SHORT: usize = 5;

const WITHHELD: &str = "(the message is withheld, because it may contain a password)";

/// Strings that must not be shown.
#[derive(Clone, Default)]
pub struct Secrets {
    /// The longest first, because one may be a part of another.
    distinctive: Vec<String>,
    ordinary: Vec<String>,
}

impl Secrets {
    /// Adds a secret. `public` is what messages show of the URL that it belongs to.
    pub fn add(&mut self, secret: &str, public: &str) {
        if may_appear_by_chance(secret, public) {
            self.ordinary.extend((!secret.is_empty()).then(|| secret.to_owned()));
        } else {
            self.distinctive.push(secret.into());
            self.distinctive.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
        }
    }

    /// Adds a string that may have a secret at an unknown place: as a whole, and each of its settings and words that cannot appear
    /// by chance.
    pub fn add_unparsed(&mut self, text: &str, public: &str) {
        let settings = text.split([' ', ';', '&', '?', ',', '#']).filter(|setting| setting.contains('='));
        let words = text.split(|c: char| !c.is_alphanumeric());

        for piece in [text].into_iter().chain(settings).chain(words) {
            if !may_appear_by_chance(piece, public) {
                self.add(piece, public);
            }
        }
    }

    /// Any text, without the secrets that cannot appear by chance.
    #[must_use]
    pub fn hide(&self, text: &str) -> String {
        self.distinctive.iter().fold(text.to_owned(), |text, secret| text.replace(secret, "***"))
    }

    /// A message of someone who knows a secret and may quote it, without any secret.
    #[must_use]
    pub fn screen(&self, message: &str) -> String {
        let is_quoted = |secret: &String| {
            message.match_indices(secret.as_str()).any(|(at, _)| {
                !message[..at].ends_with(char::is_alphanumeric)
                    && !message[at + secret.len()..].starts_with(char::is_alphanumeric)
            })
        };
        if self.ordinary.iter().any(is_quoted) { WITHHELD.into() } else { self.hide(message) }
    }
}

fn may_appear_by_chance(secret: &str, public: &str) -> bool {
    let is_word = secret.chars().all(char::is_alphabetic) || secret.chars().all(char::is_numeric);
    secret.len() <= SHORT || is_word && secret.len() <= LONGEST_WORD || public.contains(secret)
}

impl std::fmt::Debug for Secrets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Secrets").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_word_of_a_message_is_masked_and_no_quoted_secret_is_shown() {
        let public = "postgres://app_user1@127.0.0.1:5432/test";
        let message = format!("cannot connect to {public}: password authentication failed (os error 111)");

        for secret in message.split([' ', ':', '/', '@', '(', ')']).chain(["hunter2", "correct horse"]) {
            let mut secrets = Secrets::default();
            secrets.add(secret, public);
            assert_eq!(secrets.hide(&message), message, "{secret}");

            let quotation = format!("ERR <{secret}>");
            assert!(secret.is_empty() || [WITHHELD, "ERR <***>"].contains(&&*secrets.screen(&quotation)));
        }
    }
}

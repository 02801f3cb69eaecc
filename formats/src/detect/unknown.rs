//! The error for an input that is not a history. It says what the input is, if that is known, and what to give instead.

use crate::error::{ErrorKind, FormatError, found};
use crate::mapping::{Hint, Mapping, see_inspect};
use crate::table;
use tribunal_base::shell::shell_word;
use tribunal_history::advice::{Remedy, Setting, say};
use tribunal_history::history::Datum;

/// Whether bytes begin a file of some kind.
type Test = fn(&[u8]) -> bool;

/// Whether a file is an archive, or uses an unsupported compression. No format needs to look at such a file.
pub(super) fn is_packed(head: &[u8]) -> bool {
    KNOWN.iter().any(|(is, what, _)| (what.contains("archive") || what.contains("compressed")) && is(head))
}

/// Files that are often found beside histories, or that wrap histories: what they are, and what to do.
const KNOWN: &[(Test, &str, &str)] = &[
    (
        |head| head.starts_with(b"JEPSEN"),
        "Jepsen's own store of a test",
        "give history.edn, history.txt or jepsen.log of the same folder, or the folder itself",
    ),
    (
        |head| head.starts_with(b"{:") && memchr::memmem::find(head, b":valid?").is_some(),
        "results of a checker",
        "give the history that it checked: history.edn, or the folder itself",
    ),
    (
        |head| is_printed(head, &[b"{'", b"OrderedDict("]),
        "a dictionary as Python prints it",
        "write json.dumps(operation), a line each, instead of the operation itself",
    ),
    (
        |head| {
            first_line(head).split_once('(').is_some_and(|(name, members)| {
                is_name(name) && members.split_once('=').is_some_and(|(name, _)| is_name(name))
            })
        },
        "an object as Python prints it",
        "write json.dumps(dataclasses.asdict(operation)), a line each",
    ),
    (
        |head| is_printed(head, &[b"%{"]),
        "a map as Elixir prints it",
        "write each operation as JSON, a line each",
    ),
    (
        |head| is_printed(head, &[b"{"]) && first_line(head).contains("=>"),
        "a hash as Ruby prints it",
        "write operation.to_json, a line each",
    ),
    (
        |head| is_printed(head, &[b"{", b"&{"]) && first_name(head).is_some_and(|end| end == b':'),
        "a struct as Go prints it",
        "write what json.Marshal makes of each operation, a line each",
    ),
    (
        |head| is_printed(head, &[b"{"]) && first_name(head).is_some_and(|end| end == b'='),
        "a map as Java prints it",
        "write each operation as JSON, a line each",
    ),
    (
        |head| {
            [&b"nodes"[..], b"protocol", b"n ="].iter().any(|name| first_word(head).starts_with(name))
                || memchr::memmem::find(head, b"\"votes\"").is_some()
        },
        "a quorum configuration",
        "check it with `tribunal quorum FILE`",
    ),
    (|head| head.starts_with(b"//"), "a comment", "JSON has no comments: leave the line out"),
    (|head| head.starts_with(b"```"), "a code fence of Markdown", "leave out the lines that begin with ```"),
    (
        |head| head.starts_with(b"PK\x03\x04"),
        "a zip archive or a workbook",
        "unpack it; of a workbook save the sheet as CSV",
    ),
    (
        |head| {
            [&b"\xfd7zXZ\0"[..], b"BZh", b"7z\xbc\xaf", b"\x04\x22\x4d\x18"]
                .iter()
                .any(|magic| head.starts_with(magic))
        },
        "a file compressed with xz, bzip2, 7z or lz4",
        "unpack it, or pack it with gzip or zstd",
    ),
    (
        |head| head.starts_with(b"REDIS00"),
        "a snapshot of Redis",
        "record an append-only file that was never rewritten, or set aof-use-rdb-preamble to no",
    ),
    (|head| head.starts_with(b"SQLite format 3\0"), "a database", "export the operations as CSV"),
    (
        |head| head.starts_with(b"\x80\x04") || head.starts_with(b"\x80\x05"),
        "a pickle of Python's",
        "write json.dumps(operation), a line each",
    ),
    (|head| head.get(257..262) == Some(b"ustar"), "a tar archive", "unpack it"),
];

/// Whether it begins with printable characters that have zeros between them.
fn is_wide_text(head: &[u8]) -> bool {
    let Some(head) = head.strip_prefix(b"\0\0\xfe\xff").unwrap_or(head).first_chunk::<16>() else {
        return false;
    };
    let is_printable = |byte: &u8| byte.is_ascii_graphic() || byte.is_ascii_whitespace();
    let has_one_character =
        |pair: &[u8]| pair.contains(&0) && pair.iter().all(|byte| *byte == 0 || is_printable(byte));
    head.chunks(2).all(has_one_character) && head.chunks(4).all(|unit| unit.iter().any(is_printable))
}

/// The error for an input that begins with these bytes and fits no format. `extension` is the extension of its name.
pub(super) fn error(name: &str, extension: &str, head: &[u8]) -> FormatError {
    // This has another kind, because a folder's files of no known format may be skipped.
    if is_wide_text(head) {
        let expected = "UTF-8, or UTF-16 with a byte order mark";
        let error = FormatError::new(name, 1, 0, "text in UTF-32, or in UTF-16 without a mark", expected);
        return error.kind(ErrorKind::Encoding).help("save it as UTF-8");
    }
    if let Some(error) = wrapped(name, head).filter(|_| !is_packed(head)) {
        return error;
    }
    let known = KNOWN.iter().find(|(is, ..)| is(head));
    let found = known.map_or_else(|| found(head), |(_, what, _)| (*what).to_owned());
    let remedies = known.map_or_else(|| advice(extension, head), |(.., help)| vec![Remedy::new(*help)]);
    FormatError::new(name, 1, 0, &found, "a history").kind(ErrorKind::UnknownFormat).remedied(remedies)
}

/// For an input that is none of the known other things.
fn advice(extension: &str, head: &[u8]) -> Vec<Remedy> {
    let has_fields = !super::first_members(head).is_empty();
    let is_table = matches!(extension, "csv" | "tsv");
    if !has_fields && table::is_punctuated(head) {
        return vec![
            Remedy::new("describe these lines of text with `pattern` in a mapping"),
            Remedy::or("log each operation as JSON"),
        ];
    }

    let fault = if has_fields {
        "no format fits these fields"
    } else if table::is_headless(head) {
        table::HELP
    } else if table::is_spaced(head) {
        "name the columns with `columns` in a mapping"
    } else if is_table || table::has_rows(head) {
        "these columns do not show one operation in each row, with a function such as read or write"
    } else {
        return vec![
            Remedy::new(
                "no format fits; write each operation as a line such as \
                 {\"process\":0,\"f\":\"write\",\"key\":\"x\",\"value\":1,\"start\":10,\"end\":25}",
            ),
            Remedy::or("describe a text log with `pattern` in a mapping"),
            Remedy::or(say("name one of `tribunal formats` with ") + Setting::INPUT_FORMAT),
        ];
    };

    let mut remedies = vec![Remedy::new(fault)];
    // Text may look like a table by chance.
    if !has_fields && !is_table {
        remedies.push(Remedy::or("describe the lines with `pattern`"));
    }
    remedies.push(see_inspect());
    remedies
}

/// For operations that are wrapped in something else: what the wrapper is, and how to extract them.
fn wrapped(file: &str, head: &[u8]) -> Option<FormatError> {
    let error = |what| FormatError::new(file, 1, 0, what, "operations alone").kind(ErrorKind::UnknownFormat);
    let line = first_line(head);
    if let Some(at) = line.find("{\"").filter(|&at| at > 0 && !head.starts_with(b"["))
        && super::is_line(&super::first_members(&head[at..]))
    {
        let help = "take out what stands in front of them: sed 's/^[^{]*//' FILE";
        return Some(error("lines of JSON with something in front").help(help));
    }

    match lists(head)[..] {
        [] => None,
        [name] => {
            let hint = Hint::new("these are all", Mapping { each: Some(name.into()), ..Mapping::default() });
            Some(error("an object with the operations in it").remedied([see_inspect()]).hints([hint]))
        }
        // The entry `each` takes one list, and would leave the others unchecked.
        ref names => {
            let items: Vec<String> = names.iter().map(|name| format!(".{}[]", Datum::text(name))).collect();
            let filter = shell_word(&items.join(", "));
            let help = format!(
                "`ignore` all but one in a mapping, or write the operations of one run as one list: jq -c {filter} FILE"
            );
            Some(error("an object with several lists of operations").help(help))
        }
    }
}

/// The fields of the first object that are lists of operations.
pub(super) fn lists(head: &[u8]) -> Vec<&str> {
    let text = head.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let lists = crate::json::object::members_so_far(text).into_iter().filter(|cell| {
        let rest = text.as_bytes().get(cell.at..).unwrap_or_default();
        rest.starts_with(b"[") && super::is_line(&super::first_members(rest))
    });
    lists.map(|list| list.name).collect()
}

/// The text from its first letter on, after brackets, blanks and quotes.
fn first_word(head: &[u8]) -> &[u8] {
    let at = head.iter().position(u8::is_ascii_alphabetic).unwrap_or(head.len());
    &head[at..]
}

fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || c == '_')
}

/// Whether the text begins with one of these, perhaps in a list.
fn is_printed(head: &[u8], opens: &[&[u8]]) -> bool {
    let item = head.strip_prefix(b"[").unwrap_or(head);
    opens.iter().any(|open| item.starts_with(open))
}

fn first_line(head: &[u8]) -> &str {
    let line = head.split(|&byte| byte == b'\n').next().unwrap_or_default();
    std::str::from_utf8(line).unwrap_or_default()
}

/// The byte after the first name in braces, if that name has no quotes.
fn first_name(head: &[u8]) -> Option<u8> {
    let inside = head.iter().position(|&byte| byte == b'{')? + 1;
    let length =
        head[inside..].iter().take_while(|byte| byte.is_ascii_alphanumeric() || **byte == b'_').count();
    (length > 0).then(|| head.get(inside + length).copied())?
}

#[cfg(test)]
mod tests {
    use super::KNOWN;
    use crate::error::shorten;

    #[test]
    fn an_error_shows_each_description_whole() {
        for (_, description, _) in KNOWN {
            assert_eq!(shorten(description), *description);
        }
    }
}

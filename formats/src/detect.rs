//! Detects the format of an input by its content. The file extension is used only if the content fits several formats.
//!
//! Another file in a folder of histories must not be mistaken for a history, or the folder could not be read. So a format is
//! recognized by something that only histories have: the names of their members.

mod unknown;

use crate::edn::Lexer;
use crate::error::FormatError;
use crate::format::Format;
use crate::input::{Input, LIMIT, SAMPLE, binary};
use crate::json::Token;
use crate::json::object;

use crate::names::Member;
use crate::native::Cell;
use crate::research::{chronos, fptlin, polylin, violin};
use crate::scan::Stop;
use crate::{etcd_log, etcd_report, logs, notation, objects, porcupine, schedule, sheet, table, usage};
use memchr::memmem;

/// How much of the input is looked at.
pub(crate) const HEAD: usize = SAMPLE;

/// At most this many lines are searched for a line that shows the format.
const LINES: usize = 200;

/// Whether an input that begins with these bytes, and whose name has this extension, is in a format.
type Test = fn(&[u8], &str) -> bool;

/// The first row whose test the head passes decides.
const TABLE: &[(Format, Test)] = &[
    (Format::EtcdReport, |head, _| head.starts_with(etcd_report::HEADER)),
    (Format::Log, |head, _| logs::begins(head)),
    (Format::Violin, |head, _| violin::begins(head)),
    (Format::PolyLin, |head, _| polylin::begins(head)),
    (Format::Chronos, |head, _| chronos::begins(head)),
    (Format::Notation, |head, _| schedule::is_schedule(head)),
    (Format::Table, |head, _| fptlin::begins(head)),
    (Format::Native, is_plain),
    (Format::Dbcop, |head, _| sheet::is_dbcop_json(head) || sheet::is_dbcop_text(head)),
    (Format::Awdit, |head, _| is_text(head, sheet::is_awdit)),
    (Format::Plume, |head, _| is_text(head, sheet::is_plume)),
    (Format::Kv, is_kv),
    (Format::JepsenEdn, is_edn),
    (Format::EtcdLog, is_etcd_log),
    (Format::JepsenLog, is_jepsen_log),
    (Format::Porcupine, is_porcupine),
    (Format::EtcdReport, is_etcd_report),
    (Format::JepsenJson, is_jepsen_json),
    (Format::Native, is_native),
    (Format::Table, |head, _| table::header(head).is_some()),
    (Format::Notation, is_notation),
];

/// The format of an input. An empty input is a native history without operations.
///
/// # Errors
/// If the input cannot be read, or no format fits it.
pub(crate) fn detect(input: &mut Input<'_>, name: &str) -> Result<Format, FormatError> {
    // The header of an archive has so many zeros that it would pass for a binary history.
    if unknown::is_packed(input.peek(HEAD)?) {
        return Err(unknown::error(name, extension(name), input.peek(HEAD)?));
    }
    if let Some(format) = binary::format(input.peek(HEAD)?) {
        return Ok(format);
    }
    let is_other_edn = is_long_map_without_event(input)?;
    let head = skip_blank(input.peek(HEAD)?);
    if head.is_empty() {
        return Ok(Format::Native);
    }
    let extension = extension(name);
    if head.starts_with(b"```") || is_other_edn {
        return Err(unknown::error(name, extension, head));
    }
    let fits = TABLE.iter().find(|(_, fits)| fits(head, extension));
    if let Some(&(format, _)) = fits {
        return Ok(format);
    }

    // A hint for the first list of an object is wrong if another one follows it.
    let error = unknown::error(name, extension, head);
    match error.has_hints() {
        true => Err(unknown::error(name, extension, skip_blank(input.peek(LIMIT)?))),
        false => Err(error),
    }
}

/// Whether the input begins with an EDN map that is longer than the head and is no event, such as the results of a checker.
fn is_long_map_without_event(input: &mut Input<'_>) -> Result<bool, FormatError> {
    let mut length = HEAD;
    loop {
        let head = input.peek(length)?;
        let may_be_cut = head.len() == length && length < LIMIT / 2 && skip_blank(head).starts_with(b"{:");
        match first_event(skip_blank(head)) {
            Err(Stop::Incomplete) if may_be_cut => length *= 2,
            event => return Ok(length > HEAD && event == Ok(false)),
        }
    }
}

/// The last extension of a name, ignoring an extension for compression. It only counts in lower case.
fn extension(name: &str) -> &str {
    let name = name.strip_suffix(".gz").or_else(|| name.strip_suffix(".zst")).unwrap_or(name);
    let file = name.rsplit(['/', '\\']).next().unwrap_or(name);
    file.rsplit_once('.').map_or("", |(_, extension)| extension)
}

fn skip_blank(head: &[u8]) -> &[u8] {
    head.trim_ascii_start()
}

fn first_line(head: &[u8]) -> &[u8] {
    &head[..memchr::memchr(b'\n', head).unwrap_or(head.len())]
}

fn lines(head: &[u8]) -> impl Iterator<Item = &[u8]> {
    head.split(|&byte| byte == b'\n').take(LINES)
}

fn has(head: &[u8], what: &str) -> bool {
    memmem::find(head, what.as_bytes()).is_some()
}

/// Whether the first line passes a test.
fn is_text(head: &[u8], fits: fn(&str) -> bool) -> bool {
    std::str::from_utf8(first_line(head)).is_ok_and(fits)
}

/// An operation line with the names that tribunal writes. This quick test covers most inputs.
fn is_plain(head: &[u8], _: &str) -> bool {
    let line = first_line(head);
    // Members of an inner object are not members of the line.
    let members = line.get(1..).and_then(|rest| rest.split(|&byte| byte == b'{').next()).unwrap_or_default();
    line.starts_with(b"{\"")
        && has(members, "\"f\":")
        && !has(line, "\"type\"")
        && !has(line, "[{")
        && line.ends_with(b"}")
}

/// `INFO  jepsen.util - 0 :invoke :read nil`
fn is_etcd_log(head: &[u8], _: &str) -> bool {
    let level = !head.first().is_some_and(u8::is_ascii_digit);
    level && has(head, "jepsen.util - ") && (has(first_line(head), "jepsen.util - ") || has(head, ":invoke"))
}

/// `0 :invoke :read nil`, perhaps with time, level and logger in front, and other lines before.
fn is_jepsen_log(head: &[u8], extension: &str) -> bool {
    match head {
        [b'0'..=b'9' | b':' | b'A'..=b'Z', ..] => {
            lines(head).any(etcd_log::is_event) || (extension == "log" && has(first_line(head), " jepsen."))
        }
        [b'{' | b'#' | b';', ..] | [b'[', b'{', ..] => false,
        _ => {
            let has_prefix = etcd_log::is_event(first_line(head)) || has(first_line(head), " jepsen.");
            has_prefix && lines(head).any(etcd_log::is_event)
        }
    }
}

/// `{:process 0, :type :invoke, :f :get, :key "0", :value nil}`: EDN maps of a fixed shape.
fn is_kv(head: &[u8], _: &str) -> bool {
    let line = first_line(head);
    line.starts_with(b"{:")
        && has(line, ":type")
        && has(line, ":key \"")
        && [":get", ":put", ":append"].iter().any(|f| has(line, f))
}

/// Maps of EDN that are events, one after the other or in a list.
fn is_edn(head: &[u8], extension: &str) -> bool {
    let edn = matches!(head, [b'{' | b'[' | b'(' | b'#' | b';', ..]);
    let is_table =
        head.starts_with(b";") && extension != "edn" && table::is_headless(head) && table::has_rows(head);
    edn && !is_table
        && (objects::edn::are_operations(head)
            || first_event(head).unwrap_or(extension == "edn" || head.starts_with(b";")))
}

/// Whether the first map is an event, if there is one.
fn first_event(head: &[u8]) -> Result<bool, Stop> {
    let mut lexer = Lexer::new(head, false);
    let (mut byte, mut inside) = (lexer.form()?, false);
    while matches!(byte, b'[' | b'(') && !inside {
        lexer.at += 1;
        (byte, inside) = (lexer.form()?, true);
    }
    if byte == b'#' {
        lexer.tag()?;
        byte = lexer.form()?;
    }
    if byte != b'{' {
        return Err(Stop::Incomplete);
    }
    lexer.at += 1;
    while lexer.form()? == b':' {
        let (start, end) = lexer.keyword()?;
        if matches!(&head[start..end], b"process" | b"type" | b"f") {
            return Ok(true);
        }
        lexer.form()?;
        lexer.pass(1)?;
    }
    Ok(false)
}

/// The members of the first JSON object, as far as the head contains them.
pub(crate) fn first_members(head: &[u8]) -> Vec<Cell<'_>> {
    let body = head.strip_prefix(b"[").map_or(head, skip_blank);
    let whole =
        std::str::from_utf8(body).map_or_else(|error| &body[..error.valid_up_to()], |text| text.as_bytes());
    object::members_so_far(std::str::from_utf8(whole).unwrap_or_default())
}

fn member<'a>(members: &[Cell<'a>], member: Member) -> Option<Token<'a>> {
    members.iter().find(|cell| Member::called(cell.name) == Some(member)).map(|cell| cell.value)
}

/// Whether an object with these members is a call or an answer.
fn is_event(members: &[Cell<'_>]) -> bool {
    matches!(member(members, Member::Type), Some(Token::Text("invoke" | "ok" | "fail" | "info")))
}

/// Objects with an input and an output.
fn is_porcupine(head: &[u8], _: &str) -> bool {
    let is_operation = || {
        let members = first_members(head);
        porcupine::is_operation(&members) || porcupine::is_event(&members)
    };
    porcupine::picture::is_picture(head) || matches!(head, [b'{' | b'[', ..]) && is_operation()
}

/// An object whose first member has one of Go's names: an operation or a watch.
fn is_etcd_report(head: &[u8], _: &str) -> bool {
    let [b'{', rest @ ..] = head else { return false };
    let first = skip_blank(rest);
    let names: [&[u8]; 3] = [b"\"Client", b"\"Input\"", b"\"Request\""];
    names.iter().any(|name| first.starts_with(name))
        && (has(head, "\"Input\"") || has(head, "\"Responses\"") || has(head, "\"WithPrefix\""))
}

/// An array of events; or event objects, one a line, that only Jepsen writes.
fn is_jepsen_json(head: &[u8], extension: &str) -> bool {
    if let [b'[', rest @ ..] = head {
        return matches!(skip_blank(rest), [] | [b']', ..]) || is_event(&first_members(head));
    }
    let line = first_line(head);
    let event = line.starts_with(b"{") && has(line, "\"type\"") && has(line, "\"f\"");
    event && (has(line, "\"index\"") || has(head, "\"nemesis\"") || extension == "json")
}

/// JSON objects that are operations, events or headers. Any of the first lines may show this, because an earlier line may be cut
/// off.
fn is_native(head: &[u8], _: &str) -> bool {
    let objects = matches!(head, [b'{' | b'[', ..]);
    (objects && is_line(&first_members(head)))
        || unknown::lists(head).is_empty()
            && lines(head).any(|line| line.starts_with(b"{") && is_line(&first_members(line)))
}

pub(crate) fn is_line(members: &[Cell<'_>]) -> bool {
    let has = |wanted| member(members, wanted).is_some();
    let own = |name| members.iter().any(|cell| cell.name == name);
    let beside = matches!(member(members, Member::Event), Some(Token::Text("crash" | "annotation")));
    let operation = has(Member::F) && (has(Member::Process) || has(Member::Start) || has(Member::Key));
    let has_steps =
        matches!(member(members, Member::Value), Some(Token::Raw(value)) if value.starts_with("[[\""));
    let operation = operation || has_steps && has(Member::Process);
    let operation = operation || shows_function(members);
    let history = members
        .iter()
        .any(|cell| cell.name == "history" && cell.value.array().is_none() && cell.value != Token::Absent);
    is_event(members) || operation || beside || history || ["f", "tribunal", "log"].into_iter().any(own)
}

/// Whether a record has its function under an unknown name, beside two standard fields.
fn shows_function(members: &[Cell<'_>]) -> bool {
    let names = members.iter().map(|cell| cell.name);
    let is_function = |cell: &Cell<'_>| {
        Member::called(cell.name).is_none()
            && match cell.value {
                Token::Text(word) => usage::is_function(word),
                Token::Raw(raw) => {
                    matches!(&object::members_so_far(raw)[..], [variant] if usage::is_function(variant.name))
                }
                _ => false,
            }
    };
    table::are_of_operations(names) && members.iter().any(is_function)
}

/// Lines of `LABEL: …`, headers, or comments before them.
fn is_notation(head: &[u8], extension: &str) -> bool {
    extension == "hist" || notation::are_lines(lines(head).filter_map(|line| std::str::from_utf8(line).ok()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn detected(text: &str, name: &str) -> Option<Format> {
        detect(&mut Input::new(text.as_bytes(), name).unwrap(), name).ok()
    }

    #[test]
    fn content_decides() {
        for (text, format) in [
            ("", Format::Native),
            (" \n\n", Format::Native),
            ("\n{\"tribunal\":1}\n", Format::Native),
            ("{ \"process\":0,\"f\":\"read\"}", Format::Native),
            ("{\"type\":\"invoke\",\"process\":0,\"f\":\"read\"}", Format::Native),
            ("{\"index\":0,\"type\":\"invoke\",\"process\":0,\"f\":\"read\"}", Format::JepsenJson),
            ("[\n {\"type\":\"invoke\"}]", Format::JepsenJson),
            ("[]", Format::JepsenJson),
            ("[{:type :invoke}]", Format::JepsenEdn),
            ("{:type :invoke, :f :read, :value nil, :process 0}", Format::JepsenEdn),
            ("; two registers\n[{:type :invoke}]", Format::JepsenEdn),
            ("{:process 9, :type :invoke, :f :append, :key \"0\", :value \"x\"}", Format::Kv),
            ("INFO  jepsen.util - 0\t:invoke\t:read\tnil", Format::EtcdLog),
            ("{\"ClientId\":9,\"Input\":{\"Type\":\"range\"}}", Format::EtcdReport),
            ("{\"tribunal\":1,\"spec\":\"log\"}\n{\"process\":0,\"f\":\"send\"}", Format::Log),
            ("{\"event\":{\"Start\":\"Read\"},\"client_id\":0,\"op_id\":0}", Format::Log),
            ("{\"ClientId\":9,\"Input\":{\"Type\":\"txn\",\"Range\":null},\"Call\":1}", Format::EtcdReport),
            ("{\n  \"Request\": {\n    \"Key\": \"a\"\n  },\n  \"Responses\": []}", Format::EtcdReport),
            ("{\"tribunal\":1,\"spec\":\"versioned-store\",\"run\":{}}", Format::EtcdReport),
            ("P1: W(x)a", Format::Notation),
            ("r 1 0\n-----\nw 1 2", Format::Awdit),
            ("w(3,1,0,7)\nr(3,1,1,8)", Format::Plume),
            (
                "[[{\"events\":[{\"Write\":{\"variable\":0,\"version\":1}}],\"committed\":true}]]",
                Format::Dbcop,
            ),
            ("// two\n[x:=1 y==?]!\n---\n[y:=2]", Format::Dbcop),
            ("S\0\0\0\0\0\0\0\u{1}C\0\0\0\0\0\0\0\u{1}", Format::Cobra),
            ("P1: W(x a", Format::Notation),
            ("# a figure\nP1: W(x)a", Format::Notation),
            ("{\"client\":1,\"op\":\"put\",\"key\":2}", Format::Native),
            ("[{\"process\":1,\"f\":\"read\"}]", Format::Native),
            ("{\n  \"process\": 1,\n  \"f\": \"read\"\n}", Format::Native),
            ("ss\":0}\n{\"process\":1,\"f\":\"read\"}", Format::Native),
            ("0\t:invoke\t:read\tnil", Format::JepsenLog),
            (
                "INFO [2018-05-01 11:17:15,204] jepsen worker 3 - jepsen.util 3\t:invoke\t:read\tnil",
                Format::JepsenLog,
            ),
            ("2014-05-01 11:17:15,204 INFO  jepsen.util - 3\t:invoke\t:read\tnil", Format::JepsenLog),
            ("{\"Input\":{\"Op\":0},\"Call\":1}", Format::Porcupine),
            (
                "{\"ClientId\":0,\"Input\":{\"f\":\"write\",\"value\":1},\"Call\":1,\"Return\":2}",
                Format::Porcupine,
            ),
            ("{\"ClientId\":1,\"Input\":{\"Op\":0},\"Call\":1}", Format::Porcupine),
            ("Runs of May\n\nop;client\nget;3", Format::Table),
            ("; nothing happened\n[]", Format::JepsenEdn),
        ] {
            assert_eq!(detected(text, "-"), Some(format), "{text}");
        }
        for text in [
            "\u{0}\u{1}junk",
            "{:valid? true, :op {:process 0, :type :ok}}",
            "{\"nodes\":3}",
            "{\"time\":3,\"event\":\"started\",\"method\":\"GET\"}",
            "[{\"name\":\"a\"}]",
            "# Runs\n\nNote: from Monday",
            "name: nightly\nspec: {}",
            "2026-12-20T05:00:00Z client-3 WRITE x 5 ok 12ms",
            "name,age\nann,3",
            "<html>",
        ] {
            assert_eq!(detected(text, "a.jsonl"), None, "{text}");
        }
    }

    /// Objects that a simple script prints are recognized by their language, and the error says what to write instead.
    #[test]
    fn printed_objects_lead_on() {
        for (text, says) in [
            ("{'process': 0, 'f': 'write', 'value': None}\n", "json.dumps"),
            ("[{'process': 0, 'f': 'write'}]", "json.dumps"),
            ("Op(process=0, f='write', value=1)", "dataclasses"),
            ("{Process:0 F:write Key:x Value:1}", "json.Marshal"),
            ("[{Process:0 F:write}]", "json.Marshal"),
            ("{:process=>0, :f=>\"write\"}", "to_json"),
            ("{process=0, f=write}", "Java"),
            ("%{process: 0, f: :write}", "Elixir"),
            ("0,write,x,1,10,25\n1,read,x,1,12,14\n", "name the columns"),
            ("protocol = \"raft\"\nn = 3\n", "tribunal quorum"),
            ("{\"seed\":7,\n \"operations\": [{\"process\":0,\"f\":\"read\"}]}", "each = \"operations\""),
            ("{\"history\":[{\"process\":0,\"f\":\"read\"}", "each = \"history\""),
            ("05:00:01 INFO {\"process\":0,\"f\":\"read\"}\n", "sed "),
        ] {
            let error = detect(&mut Input::new(text.as_bytes(), "a.txt").unwrap(), "a.txt").unwrap_err();
            assert!(error.to_string().contains(says), "{text}: {error}");
        }
    }

    #[test]
    fn the_extension_breaks_ties() {
        let event = "{\"type\":\"invoke\",\"process\":0,\"f\":\"read\"}";
        assert_eq!(detected(event, "a.json"), Some(Format::JepsenJson));
        assert_eq!(detected(event, "a.json.gz"), Some(Format::JepsenJson));
        assert_eq!(detected(event, "dir.json/a.jsonl"), Some(Format::Native));
    }
}

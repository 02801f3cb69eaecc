//! Results for CI systems: JUnit XML, a suite for each history, a test case for each model.
//!
//! A violation is a failure. An unreadable history or an unknown verdict is an error. A failure has the text for people. There is
//! no standard, so the output uses what the published schemas and the readers of Jenkins, GitLab and GitHub's actions have in
//! common.

use super::case::{Case, Status};
use crate::text::{clean, clean_lines};
use quick_xml::Writer;
use quick_xml::events::{BytesDecl, BytesText, Event};
use std::io;

type Out = Writer<Vec<u8>>;

/// The whole document. Cases of one history stand together in it.
pub(crate) fn document(cases: &[Case]) -> String {
    // Jenkins fails a build whose report has no test case, and counts a skipped one.
    let placeholder = [Case::of_no_history()];
    let cases = if cases.is_empty() { &placeholder[..] } else { cases };

    let mut out = Writer::new_with_indent(Vec::new(), ' ', 4);
    report(&mut out, cases).expect("memory takes all that is written");
    let mut text = String::from_utf8(out.into_inner()).expect("texts in, text out");
    text.push('\n');
    text
}

fn report(out: &mut Out, cases: &[Case]) -> io::Result<()> {
    out.write_event(Event::Decl(BytesDecl::new("1.0", Some("UTF-8"), None)))?;
    let [tests, _, errors, failures, time] = sums(cases);
    let report = out.create_element("testsuites").with_attribute(("name", "tribunal"));
    // The published schemas count skipped cases only in suites.
    let report = report.with_attributes(borrowed(&[tests, failures, errors, time]));
    report.write_inner_content(|out| {
        cases.chunk_by(|a, b| a.history == b.history).try_for_each(|cases| suite(out, cases))
    })?;
    Ok(())
}

fn suite(out: &mut Out, cases: &[Case]) -> io::Result<()> {
    let suite = out.create_element("testsuite").with_attribute(("name", clean(&cases[0].history)));
    let facts = cases.iter().max_by_key(|case| case.facts.len()).map_or(&[][..], |case| &case.facts);
    suite.with_attributes(borrowed(&sums(cases))).write_inner_content(|out| {
        if !facts.is_empty() {
            out.create_element("properties").write_inner_content(|out| {
                facts.iter().try_for_each(|fact| {
                    let property = out.create_element("property").with_attribute(("name", fact.name()));
                    property.with_attribute(("value", clean(&fact.value()))).write_empty().map(drop)
                })
            })?;
        }
        cases.iter().try_for_each(|case| test_case(out, case))
    })?;
    Ok(())
}

fn test_case(out: &mut Out, case: &Case) -> io::Result<()> {
    let name = if case.model.is_empty() { "certificate" } else { &case.model };
    // Jenkins treats the text before the last dot as a package, and the rest as the name.
    let class = clean(&case.history).replace('.', "_");
    let test = out.create_element("testcase").with_attribute(("name", clean(name)));
    let test = test.with_attribute(("classname", &*class)).with_attribute(("time", &*seconds(case.seconds)));
    let ended = match case.status {
        Status::Passed if case.notes.is_empty() => return test.write_empty().map(drop),
        Status::Passed => None,
        Status::Failed => Some("failure"),
        Status::Errored => Some("error"),
        Status::Skipped | Status::Aside => Some("skipped"),
    };
    test.write_inner_content(|out| {
        if let Some(how) = ended {
            let end = out.create_element(how).with_attribute(("message", clean(&case.message)));
            if matches!(case.status, Status::Skipped | Status::Aside) {
                end.write_empty()?;
            } else {
                let text = if case.details.is_empty() { place(case) } else { case.details.clone() };
                let end = end.with_attribute(("type", case.verdict.word()));
                end.write_text_content(BytesText::new(&clean_lines(&text)))?;
            }
        }
        if !case.notes.is_empty() {
            let notes = Vec::from_iter(case.notes.iter().map(ToString::to_string)).join("\n");
            let notes = clean_lines(&notes);
            out.create_element("system-out").write_text_content(BytesText::new(&notes))?;
        }
        Ok(())
    })?;
    Ok(())
}

/// How many cases there are, how many of them ended in which way, and how long they took.
fn sums(cases: &[Case]) -> [(&'static str, String); 5] {
    let ended =
        |those: &[Status]| cases.iter().filter(|case| those.contains(&case.status)).count().to_string();
    [
        ("tests", cases.len().to_string()),
        ("skipped", ended(&[Status::Skipped, Status::Aside])),
        ("errors", ended(&[Status::Errored])),
        ("failures", ended(&[Status::Failed])),
        ("time", seconds(cases.iter().map(|case| case.seconds).sum())),
    ]
}

fn borrowed<'a>(attributes: &'a [(&'static str, String)]) -> impl Iterator<Item = (&'a str, &'a str)> {
    attributes.iter().map(|(name, value)| (*name, value.as_str()))
}

fn seconds(seconds: f64) -> String {
    format!("{seconds:.3}")
}

/// `a.jsonl:3:7: message`.
fn place(case: &Case) -> String {
    let numbers = [case.line, case.column].into_iter().map_while(|number| number);
    let place: String = numbers.map(|number| format!(":{number}")).collect();
    format!("{}{place}: {}", case.history, case.message)
}

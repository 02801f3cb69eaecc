//! The key-value text files that porcupine is tested with: EDN events with a `:key`, whose functions are get, put and
//! append on texts that begin empty.

use crate::error::FormatError;
use crate::format::ReadOptions;
use crate::input::Input;
use crate::jepsen::{Mapper, Rules, read_edn_events};
use crate::names::Verb;
use crate::recording::{Sink, Source};
use crate::words::is_version;
use memchr::memmem;
use std::collections::BTreeSet;
use tribunal_history::history::Function;
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::Definition;

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mapper = Mapper::new(source, Rules { plain: true, begins_empty: true, ..Rules::default() });
    read_edn_events(input, source, sink, mapper)
}

/// Whether events that begin like these files have other functions, or versions. If so, they are Jepsen's.
pub(crate) fn says_more(head: &[u8], options: &ReadOptions) -> bool {
    let keyword = |at: usize| {
        head[at..].split(|byte| b" ,}".contains(byte)).next().filter(|word| at + word.len() < head.len())
    };
    let words: BTreeSet<&[u8]> = memmem::find_iter(head, b":f :").filter_map(|at| keyword(at + 4)).collect();
    let names: BTreeSet<&[u8]> = memchr::memchr_iter(b':', head)
        .take(400)
        .filter_map(|at| keyword(at + 1))
        .filter(|name| !words.contains(name))
        .collect();
    let is_of_map = |word: &&[u8]| {
        let word = String::from_utf8_lossy(word).replace(['-', '_'], "").to_lowercase();
        let built_in = SpecKind::NAMED.iter().filter_map(|kind| kind.definition());
        let mut calls = built_in.chain(options.types.iter().map(|own| own.1)).flat_map(Definition::calls);
        Verb::called(&word).is_none_or(|verb| {
            matches!(verb.function(), Function::Inc | Function::Expire | Function::Contains)
        }) && calls.any(|call| call.is_called(&word))
    };
    options.asked().is_some()
        || words.iter().any(is_of_map)
        || names.iter().any(|name| is_version(&String::from_utf8_lossy(name)))
}

#[cfg(test)]
mod tests;

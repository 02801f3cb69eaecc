//! A cell that looks like a float may be an address or a hash.

use super::forms::Random;
use super::run;
use crate::support::said;
use std::collections::BTreeSet;

/// Few different digits, so that many of these would be equal as floats, and many would overflow.
fn addresses(random: &mut Random) -> BTreeSet<String> {
    let mut address =
        || String::from_iter((0..2 + random.below(5)).map(|_| random.pick(&['0', '1', '2', 'e'])));
    (0..300).map(|_| address()).chain(["1a".into()]).collect()
}

#[test]
fn different_cells_are_different_keys_and_values() {
    // The second names and `addr` need inference, which reads the file again.
    for header in ["process,f,key,value", "client,op,addr,val"] {
        for seed in 0..4 {
            let addresses = addresses(&mut Random(seed));
            let writes = addresses.iter().map(|address| format!("0,write,{address},{address}\n"));
            let reads = addresses.iter().map(|address| format!("0,read,{address},{address}\n"));
            let table = format!("{header}\n{}", String::from_iter(writes.chain(reads)));

            // An `addr` may also be that of a server which has missed the writes of the others.
            let ran = run(&table, "", &["check", "-m", "sequential"]);
            assert_eq!(ran.code, if header.contains("addr") { 4 } else { 0 }, "{}", said(&ran));
            assert!(said(&ran).contains(&format!("{} keys", addresses.len())), "{}", said(&ran));
        }
    }
}

#[test]
fn a_stale_hash_is_shown_as_it_was_written() {
    for [old, new] in [["0e1234", "0e5678"], ["10e4", "1e05"], ["4e8000", "52e9041"], ["1234e56", "123e57"]] {
        let table = format!("process,f,value\n0,write,{old}\n0,write,{new}\n0,read,{old}\n");
        let ran = run(&table, "", &["check", "-m", "sequential"]);
        assert!(ran.code == 1 && said(&ran).contains(old) && said(&ran).contains(new), "{}", said(&ran));
    }
}

#[test]
fn numbers_with_an_exponent_stay_numbers() {
    let table = "process,f,value\n0,write,25e3\n0,read,2.5e4\n0,write,1e21\n0,read,1e+21\n";
    let ran = run(table, "", &["check", "-m", "sequential"]);
    assert_eq!(ran.code, 0, "{}", said(&ran));
}

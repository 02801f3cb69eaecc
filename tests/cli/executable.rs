//! How the program is linked.

use std::fs::File;
use std::io::Read;

/// The program reads other people's files, so the loader must be free to choose its address.
#[test]
fn the_program_is_position_independent() {
    /// `ET_DYN` of the ELF header's field `e_type`. A program with a fixed address has `ET_EXEC`.
    const RELOCATABLE: u16 = 3;

    let mut header = [0; 18];
    File::open(env!("CARGO_BIN_EXE_tribunal")).unwrap().read_exact(&mut header).unwrap();

    assert_eq!(&header[..4], b"\x7fELF");
    assert_eq!(u16::from_ne_bytes([header[16], header[17]]), RELOCATABLE);
}

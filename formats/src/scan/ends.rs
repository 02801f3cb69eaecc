//! Finds the positions of a byte in many bytes at once.

/// This many bytes are examined together. Few events of plain values are longer.
pub(crate) const WIDTH: usize = 128;

/// A bit for each byte that is this one, the first lowest.
#[inline]
pub(crate) fn ends(bytes: &[u8; WIDTH], byte: u8) -> u128 {
    // In two halves, whose bits are put together side by side.
    let half = |from: usize| {
        let (sixteens, _) = bytes[from..from + WIDTH / 2].as_chunks();
        sixteens.iter().rev().fold(0_u64, |ends, sixteen| ends << 16 | u64::from(among(sixteen, byte)))
    };
    u128::from(half(WIDTH / 2)) << 64 | u128::from(half(0))
}

#[cfg(target_arch = "x86_64")]
#[inline]
fn among(bytes: &[u8; 16], byte: u8) -> u16 {
    use std::arch::x86_64::{__m128i, _mm_cmpeq_epi8, _mm_loadu_si128, _mm_movemask_epi8, _mm_set1_epi8};
    // SAFETY: every processor of this architecture has SSE2. Sixteen bytes are available, and they need no alignment.
    let mask = unsafe {
        let there = _mm_loadu_si128(bytes.as_ptr().cast::<__m128i>());
        _mm_movemask_epi8(_mm_cmpeq_epi8(there, _mm_set1_epi8(byte.cast_signed())))
    };
    mask as u16
}

#[cfg(not(target_arch = "x86_64"))]
#[inline]
fn among(bytes: &[u8; 16], byte: u8) -> u16 {
    (0..16).fold(0, |mask, at| mask | u16::from(bytes[at] == byte) << at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_end_has_its_bit() {
        let mut bytes = [b'x'; WIDTH];
        let places = [0, 5, 15, 16, 63, 64, 100, 127];
        places.iter().for_each(|&at| bytes[at] = b',');
        let expected = places.iter().fold(0, |mask, at| mask | 1 << at);
        assert_eq!(ends(&bytes, b','), expected);
        assert_eq!(ends(&bytes, b'x'), !expected);
    }
}

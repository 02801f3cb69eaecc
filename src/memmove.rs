//! Replaces musl's `memcpy` and `memmove` in the executable for x86-64.
//!
//! musl uses string instructions for every length. They are slow to start and slower still backwards, and most of our copies are
//! a few bytes long. This is assembly because the compiler may turn any copy in Rust into a call of `memcpy`.

// The linker takes from the C library only what is still undefined.
#[cfg(target_env = "musl")]
std::arch::global_asm!(".globl memcpy, memmove", "memcpy:", "memmove:", "jmp {}", sym copy);

/// Copies `length` bytes and returns `to`. The ranges may overlap: no byte is loaded after it was overwritten.
///
/// # Safety
/// `from` must be readable and `to` writable for `length` bytes.
#[unsafe(naked)]
unsafe extern "sysv64" fn copy(to: *mut u8, from: *const u8, length: usize) -> *mut u8 {
    // The arguments are in rdi, rsi and rdx.
    std::arch::naked_asm!(
        "mov rax, rdi",
        "cmp rdx, 32; ja 6f",
        "cmp rdx, 16; jae 5f",
        "cmp rdx, 8; jae 4f",
        "cmp rdx, 4; jae 3f",
        "test rdx, rdx; jz 2f",
        // 1 to 3 bytes: the first, the last and the middle one.
        "movzx ecx, byte ptr [rsi]; movzx r8d, byte ptr [rsi + rdx - 1]",
        "mov r9, rdx; shr r9, 1; movzx esi, byte ptr [rsi + r9]",
        "mov [rdi], cl; mov [rdi + rdx - 1], r8b; mov [rdi + r9], sil",
        "2: ret",
        // 4 to 7 bytes: one word from each end covers them.
        "3: mov ecx, [rsi]; mov esi, [rsi + rdx - 4]",
        "mov [rdi], ecx; mov [rdi + rdx - 4], esi",
        "ret",
        // 8 to 15 bytes.
        "4: mov rcx, [rsi]; mov rsi, [rsi + rdx - 8]",
        "mov [rdi], rcx; mov [rdi + rdx - 8], rsi",
        "ret",
        // 16 to 32 bytes.
        "5: movups xmm0, [rsi]; movups xmm1, [rsi + rdx - 16]",
        "movups [rdi], xmm0; movups [rdi + rdx - 16], xmm1",
        "ret",
        // Go backwards if `to` is inside the source. The string instruction is for long ranges that do not overlap.
        "6: mov rcx, rdi; sub rcx, rsi; cmp rcx, rdx; jb 8f",
        "cmp rdx, 1024; jb 7f",
        "neg rcx; cmp rcx, rdx; jb 7f",
        "mov rcx, rdx; rep movsb",
        "ret",
        // Forwards in blocks of 32 bytes. The last 32 are loaded first, and cover the remainder.
        "7: sub rdx, 32; xor ecx, ecx",
        "movups xmm2, [rsi + rdx]; movups xmm3, [rsi + rdx + 16]",
        "9: movups xmm0, [rsi + rcx]; movups xmm1, [rsi + rcx + 16]",
        "movups [rdi + rcx], xmm0; movups [rdi + rcx + 16], xmm1",
        "add rcx, 32; cmp rcx, rdx; jb 9b",
        "movups [rdi + rdx], xmm2; movups [rdi + rdx + 16], xmm3",
        "ret",
        // Backwards, where the first 32 bytes cover the remainder.
        "8: movups xmm2, [rsi]; movups xmm3, [rsi + 16]",
        "9: movups xmm0, [rsi + rdx - 32]; movups xmm1, [rsi + rdx - 16]",
        "movups [rdi + rdx - 32], xmm0; movups [rdi + rdx - 16], xmm1",
        "sub rdx, 32; cmp rdx, 32; ja 9b",
        "movups [rdi], xmm2; movups [rdi + 16], xmm3",
        "ret",
    )
}

#[cfg(test)]
mod tests {
    use super::copy;

    #[test]
    fn every_length_and_overlap_is_copied_as_by_the_c_library() {
        const FROM: usize = 1_200;
        let before: Vec<u8> = (0..3 * FROM).map(|at| (at % 251) as u8).collect();

        for length in (0..=130).chain(1_020..1_030) {
            for to in 0..2 * FROM {
                let mut expected = before.clone();
                expected.copy_within(FROM..FROM + length, to);

                let mut found = before.clone();
                let start = found.as_mut_ptr();
                // SAFETY: both ranges are inside the vector, or `copy_within` would have panicked.
                let returned = unsafe { copy(start.add(to), start.add(FROM), length) };

                assert!(found == expected && returned == start.wrapping_add(to), "{length} bytes to {to}");
            }
        }
    }
}

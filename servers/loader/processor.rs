//! The processor that programs see, if the host can trap `cpuid`: x86-64-v3 with AES, two cores, and no `rdrand`.

use core::arch::x86_64::__cpuid_count;
use core::sync::atomic::{AtomicU32, Ordering::Relaxed};

use super::linux::{call, syscall};
use super::protocol::register::{RAX, RBX, RCX, RDX, RIP};

/// SSE3, PCLMUL, SSSE3, FMA, CX16, SSE4, MOVBE, POPCNT, AES, XSAVE, OSXSAVE, AVX and F16C.
const FEATURES: u32 = 0x3ED8_3203;
/// BMI1, AVX2 and BMI2.
const LATER_FEATURES: u32 = 0x128;
/// LAHF and LZCNT.
const EXTENDED_FEATURES: u32 = 0x21;

/// The size of the area that the real `xsave` writes. A smaller one would overflow.
static XSAVE_BYTES: AtomicU32 = AtomicU32::new(0);

/// Makes `cpuid` trap. Programs see the real processor if that fails, as in many virtual machines.
pub fn hide() {
    let has = |bits: u32, wanted: u32| bits & wanted == wanted;
    if has(__cpuid_count(1, 0).ecx, FEATURES)
        && has(__cpuid_count(7, 0).ebx, LATER_FEATURES)
        && has(__cpuid_count(0x8000_0001, 0).ecx, EXTENDED_FEATURES)
    {
        // Most processors need less than a page, and then all give the same answer.
        XSAVE_BYTES.store(__cpuid_count(0xD, 0).ebx.max(4096), Relaxed);
        // SAFETY: ARCH_SET_CPUID has no pointers.
        unsafe { syscall(call::ARCH_PRCTL, [0x1012, 0]) };
    }
}

/// A cache of eight ways with lines of 64 bytes. Its kind is 1 for data, 2 for instructions and 3 for both.
fn cache(level: u32, kind: u32, kibibytes: u32) -> [u32; 4] {
    [1 << 26 | 1 << 8 | level << 5 | kind, 7 << 22 | 0x3F, 2 * kibibytes - 1, 0]
}

/// Carries out the `cpuid` at which a thread stands.
pub fn answer(registers: &mut [u64; 32]) {
    let text = |bytes: &[u8; 4]| u32::from_le_bytes(*bytes);
    let values = match (registers[RAX] as u32, registers[RCX] as u32) {
        (0, _) => [0xD, text(b"Genu"), text(b"ntel"), text(b"ineI")],
        // The model is Haswell.
        (1, _) => [0x3_06C3, 0x2_0800, FEATURES, 0x178B_FBFF],
        // It refers to leaf 4.
        (2, _) => [0xFF01, 0, 0, 0],
        (4, 0) => cache(1, 1, 32),
        (4, 1) => cache(1, 2, 32),
        (4, 2) => cache(2, 3, 256),
        (4, 3) => cache(3, 3, 8192),
        (7, 0) => [0, LATER_FEATURES, 0, 0],
        (0xB, 0) => [0, 1, 0x100, 0],
        (0xB, 1) => [1, 2, 0x201, 0],
        (0xD, 0) => [7, XSAVE_BYTES.load(Relaxed), XSAVE_BYTES.load(Relaxed), 0],
        (0xD, 2) => [256, 576, 0, 0],
        (0x8000_0000, _) => [0x8000_0008, 0, 0, 0],
        // SYSCALL, NX, RDTSCP and long mode.
        (0x8000_0001, _) => [0, 0, EXTENDED_FEATURES, 0x2810_0800],
        (0x8000_0002, _) => [text(b"vopr"), 0, 0, 0],
        (0x8000_0006, _) => [0, 0, 0x0100_6040, 0],
        // The clock has a constant rate.
        (0x8000_0007, _) => [0, 0, 0, 0x100],
        (0x8000_0008, _) => [0x3027, 0, 0, 0],
        _ => [0; 4],
    };
    for (register, value) in [RAX, RBX, RCX, RDX].into_iter().zip(values) {
        registers[register] = value.into();
    }
    registers[RIP] += 2;
}

//! The functions that code in C calls for the time and for random numbers.
#![allow(unsafe_code, reason = "they are called as C calls them")]

use std::ptr::null_mut;

unsafe extern "C" {
    fn time(copy: *mut i64) -> i64;
    fn gettimeofday(now: *mut [i64; 2], zone: *mut u8) -> i32;
    fn getentropy(buffer: *mut u8, length: usize) -> i32;
    safe fn arc4random() -> u32;
    safe fn arc4random_uniform(bound: u32) -> u32;
}

#[test]
fn the_time_is_that_of_the_run() {
    let read = || {
        let (mut copy, mut now) = (0, [0; 2]);
        // SAFETY: both point to what the functions write.
        unsafe { (time(&raw mut copy), copy, gettimeofday(&raw mut now, null_mut()), now) }
    };
    let inside = hermetic::run(1, || {
        hermetic::set_clocks(0, 7_000_123_456);
        read()
    });
    assert_eq!(inside, (7, 7, 0, [7, 123]));
    let (seconds, _, _, [also, _]) = read();
    assert!(seconds > 1_700_000_000 && also > 1_700_000_000);
}

#[test]
fn random_numbers_follow_the_seed() {
    let entropy = || {
        let mut bytes = [0; 16];
        // SAFETY: the buffer has this length.
        assert_eq!(unsafe { getentropy(bytes.as_mut_ptr(), bytes.len()) }, 0);
        bytes
    };
    let draw = || (entropy(), arc4random(), arc4random_uniform(1_000_000));
    let [first, second, other] = [7, 7, 8].map(|seed| hermetic::run(seed, draw));
    assert!(first == second && first.0 != other.0 && first.1 != other.1 && first.2 != other.2 && first.2 < 1_000_000);
    assert_ne!(entropy(), entropy(), "outside of a run");
}

//! Writes mutants of a failure file whose checksums are valid, so that a reader gets to see their content:
//! `mutants FILE SEED COUNT FOLDER`. scripts/attack runs them.

use std::path::Path;

use engine::stored::kmb::{Failure, HEADER_BYTES};
use scenarios::Draw;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [file, seed, count, folder] = &arguments[..] else { return Err("FILE SEED COUNT FOLDER are needed".into()) };
    let bytes = std::fs::read(file)?;
    let kmb = Failure::decode(&bytes)?;
    let (header, body) = bytes.split_at(HEADER_BYTES);
    // Both versions are short texts with a byte for their length. The case follows, and its hash tells where it ends.
    let (versions, rest) = body.split_at(2 + kmb.vopr_version.len() + kmb.system_version.len());
    let length = (0..=rest.len()).rev().find(|length| blake3::hash(&rest[..*length]).as_bytes()[..] == header[18..]);
    let (case, after) = rest.split_at(length.ok_or("the case does not stand where it is looked for")?);
    let mut draw = Draw::new(seed.parse()?, "mutants");
    for number in 0..count.parse::<u32>()? {
        let (mut case, mut after) = (case.to_vec(), after.to_vec());
        for _ in 0..=draw.below(4) {
            mutate(if draw.below(5) == 0 { &mut after } else { &mut case }, &mut draw);
        }
        let body = [versions, &case, &after].concat();
        let mut mutant = header[..10].to_vec();
        mutant.extend_from_slice(&(body.len() as u32).to_le_bytes());
        mutant.extend_from_slice(&crc32fast::hash(&body).to_le_bytes());
        mutant.extend_from_slice(blake3::hash(&case).as_bytes());
        mutant.extend_from_slice(&body);
        std::fs::write(Path::new(folder).join(format!("{number}.kmb")), mutant)?;
    }
    Ok(())
}

fn mutate(bytes: &mut Vec<u8>, draw: &mut Draw) {
    let at = draw.below(bytes.len() as u64 + 1) as usize;
    match draw.below(4) {
        0 => bytes.insert(at, draw.below(256) as u8),
        _ if at == bytes.len() => {}
        1 => drop(bytes.remove(at)),
        2 => bytes[at] = draw.below(256) as u8,
        _ => bytes[at] ^= 1 << draw.below(8),
    }
}

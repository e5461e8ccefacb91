//! The functions of a program or a shared library, with the points inside of them at which a thread can be held.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::ops::Range;
use std::sync::OnceLock;

use iced_x86::{Decoder, DecoderOptions, Instruction, Mnemonic, OpKind, Register};
use object::ReadCache;
use sim::plan::label::Label;

use super::go;
use super::names::{self, Function};
use super::sections::Elf;

/// A longer function has only the point at its entry.
const INSTRUCTIONS_MAX: usize = 50_000;
/// So many bytes before a `syscall` may be rewritten (`process/call_sites.rs`).
const BEFORE_CALL: usize = 16;
/// The guard of the stack of a goroutine that is to be preempted.
pub(crate) const STACK_PREEMPT: u64 = 1314_u64.wrapping_neg();

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PointKind {
    /// Before a call or a store, or after a call.
    Other,
    /// Before or after an atomic instruction, or a call that takes or releases a lock.
    Lock,
    FunctionEntry,
}

pub(crate) struct Body {
    pub name: String,
    pub label: Label,
    pub package: Label,
    /// Its second instruction. The first may have the breakpoint of a site.
    pub entry: u64,
    range: Range<u64>,
    points: OnceLock<BTreeMap<u64, PointKind>>,
}

/// All addresses are those at which the file is linked.
#[derive(Default)]
pub(crate) struct Bodies {
    pub all: Vec<Body>,
    /// In a program of Go, the place of the field `preempt` in a goroutine.
    pub preempt_flag: Option<u64>,
    /// The functions of Python's C interface, if the file is that interpreter.
    pub of_python: BTreeMap<String, u64>,
    /// The address of the code, and its place in the file.
    pub start: u64,
    pub offset: u64,
    text: Vec<u8>,
    /// The functions that take or release locks, with their stubs and slots if they are imported.
    locks: BTreeSet<u64>,
    by_label: BTreeSet<(Label, usize)>,
}

/// Whether a name is about locks or atomic operations.
pub(crate) fn is_about_locks(name: &str) -> bool {
    let name = name.to_ascii_lowercase().replace("block", "").replace("clock", "");
    ["lock", "mutex", "atomic", "sem_", "semaphore", "cond_", "acquire", "barrier"].iter().any(|it| name.contains(it))
}

/// Unlike a site, this may be a function such as `_bt_split`.
fn function_of(symbol: &str, file: &str) -> Option<Function> {
    match symbol.strip_prefix('_').filter(|rest| rest.starts_with(|it: char| it.is_ascii_lowercase())) {
        Some(rest) => names::of_symbol(rest, file).map(|it| Function::new(file, &format!("_{}", it.name))),
        None => names::of_symbol(symbol, file),
    }
}

impl Bodies {
    pub(super) fn read(file: File, name: &str) -> Option<Bodies> {
        let file = &ReadCache::new(file);
        let elf = Elf::parse(file).ok()?;
        let section = |name| elf.named(name).ok().flatten();
        let (start, text) = section(".text")?;
        let mut this = Bodies { start, offset: elf.offset_of(".text")?, text: text.into(), ..Bodies::default() };
        let mut symbols = elf.function_symbols().ok()?;
        if symbols.iter().any(|(_, symbol)| *symbol == "PyEval_SetTrace") {
            this.of_python = symbols.iter().map(|(address, symbol)| ((*symbol).into(), *address)).collect();
            return Some(this);
        }
        let mut functions = BTreeMap::new();
        if let Some((_, table)) = section(".gopclntab").or(section(".data.rel.ro.gopclntab")) {
            symbols = go::symbols(table, (start, text)).ok()?;
            functions.extend(symbols.iter().map(|(address, _)| (*address, None)));
            let preempting = symbols.iter().find(|(_, symbol)| *symbol == "runtime.preemptone");
            this.preempt_flag = preempting.and_then(|(address, _)| this.flag_set_at(*address));
            // Without the path of the program, the packages of all owners count.
            for build in [section(".go.buildinfo").unwrap_or_default().1, &[]] {
                let own = go::functions(table, build, (start, text)).ok()?;
                functions.extend(own.into_iter().map(|(address, function)| (address, Some(function))));
            }
        } else {
            for (address, symbol) in &symbols {
                let known: &mut Option<Function> = functions.entry(*address).or_default();
                *known = known.take().or_else(|| function_of(symbol, name));
            }
            for address in elf.frames().ok()? {
                functions.entry(address).or_insert_with(|| Some(Function::new(name, &format!("{name}+{address:#x}"))));
            }
        }
        this.locks =
            symbols.into_iter().chain(elf.imports()).filter(|it| is_about_locks(it.1)).map(|it| it.0).collect();
        for (start, stubs) in [".plt", ".plt.sec", ".plt.got"].into_iter().filter_map(section) {
            for jump in Decoder::with_ip(64, stubs, start, DecoderOptions::NONE) {
                // A stub is aligned, and may have `endbr64` before its jump.
                this.locks.extend(this.leads_to_lock(&jump).then_some(jump.ip() & !7));
            }
        }
        let end = start.checked_add(text.len() as u64)?;
        let ends: Vec<u64> = functions.keys().skip(1).map(|next| end.min(*next)).chain([end]).collect();
        for ((address, function), end) in functions.into_iter().zip(ends) {
            this.all.extend(function.and_then(|function| this.body(address..end, function)));
        }
        this.by_label = this.all.iter().enumerate().map(|(index, body)| (body.label, index)).collect();
        Some(this)
    }

    fn body(&self, range: Range<u64>, Function { package, name }: Function) -> Option<Body> {
        let first = self.decoder(&range)?.decode();
        let entry =
            Some(first.next_ip()).filter(|it| range.contains(it) && self.can_step(*it) && !ends_path(&first))?;
        let [label, package] = [&name, &package].map(|text| Label::without_text(text));
        Some(Body { name, label, package, entry, range, points: OnceLock::new() })
    }

    /// The place changes with the version of Go. The runtime sets the flag just before the guard of the stack.
    fn flag_set_at(&self, function: u64) -> Option<u64> {
        let mut stores = self.instructions(&(function..function.checked_add(1024)?))?;
        stores.retain(|it| it.mnemonic() == Mnemonic::Mov && it.op0_kind() == OpKind::Memory);
        let fits = |pair: &&[Instruction]| {
            pair[0].memory_base() == pair[1].memory_base()
                && pair.iter().map(|it| it.try_immediate(1).ok()).eq([Some(1), Some(STACK_PREEMPT)])
        };
        Some(stores.windows(2).find(fits)?[0].memory_displacement64()).filter(|place| *place < 1024)
    }

    fn code_from(&self, address: u64) -> &[u8] {
        self.text.get(address.wrapping_sub(self.start) as usize..).unwrap_or_default()
    }

    pub(crate) fn byte_at(&self, address: u64) -> u8 {
        self.code_from(address).first().copied().unwrap_or(0)
    }

    fn decoder(&self, range: &Range<u64>) -> Option<Decoder<'_>> {
        let code = self.code_from(range.start).get(..range.end.checked_sub(range.start)? as usize)?;
        Some(Decoder::with_ip(64, code, range.start, DecoderOptions::NONE))
    }

    /// `pushf` and `syscall` would show the trap flag. `int3`, `rdtsc` and `cpuid` trap by themselves.
    fn can_step(&self, address: u64) -> bool {
        let code = self.code_from(address);
        !matches!(code, [] | [0x9C | 0xCC, ..] | [0x0F, 0x01 | 0x31 | 0xA2, ..])
            && !code.windows(2).take(BEFORE_CALL).any(|it| it == [0x0F, 0x05])
    }

    fn leads_to_lock(&self, it: &Instruction) -> bool {
        let target = if it.is_ip_rel_memory_operand() { it.ip_rel_memory_address() } else { it.near_branch_target() };
        matches!(it.mnemonic(), Mnemonic::Call | Mnemonic::Jmp) && self.locks.contains(&target)
    }

    /// The places of the functions with this name.
    pub(crate) fn named(&self, label: Label) -> impl Iterator<Item = usize> {
        self.by_label.range((label, 0)..=(label, usize::MAX)).map(|(_, index)| *index)
    }

    pub(crate) fn points<'a>(&self, body: &'a Body) -> &'a BTreeMap<u64, PointKind> {
        body.points.get_or_init(|| {
            let mut points = BTreeMap::from([(body.entry, PointKind::FunctionEntry)]);
            for pair in self.instructions(&body.range).unwrap_or_default().windows(2) {
                let after = self.kind_of(&pair[0]).filter(|it| *it == PointKind::Lock || is_call(&pair[0]));
                if let Some(kind) = after.max(self.kind_of(&pair[1])).filter(|_| self.can_step(pair[1].ip())) {
                    points.entry(pair[1].ip()).or_insert(kind);
                }
            }
            points
        })
    }

    fn kind_of(&self, it: &Instruction) -> Option<PointKind> {
        let is_of_memory = it.op0_kind() == OpKind::Memory && it.mnemonic() != Mnemonic::Nop;
        if it.has_lock_prefix() || is_of_memory && it.mnemonic() == Mnemonic::Xchg || self.leads_to_lock(it) {
            return Some(PointKind::Lock);
        }
        let is_local = it.memory_base() == Register::RSP
            || it.memory_base() == Register::RBP && it.memory_displacement64() >> 63 == 1;
        (is_call(it) || is_of_memory && !is_local).then_some(PointKind::Other)
    }

    /// `None` if the bytes may be data, which a breakpoint would corrupt.
    fn instructions(&self, range: &Range<u64>) -> Option<Vec<Instruction>> {
        let (mut all, mut targets, mut has_table) = (Vec::new(), BTreeSet::new(), false);
        for it in self.decoder(range)? {
            if it.is_invalid() || all.len() == INSTRUCTIONS_MAX {
                return None;
            }
            all.push(it);
            targets.extend(Some(it.near_branch_target()).filter(|target| range.contains(target) && !is_call(&it)));
            has_table |=
                it.mnemonic() == Mnemonic::Jmp && it.near_branch_target() == 0 && !it.is_ip_rel_memory_operand();
            let is_last = ends_path(&it) && targets.last().is_none_or(|last| *last <= it.ip());
            if is_last && (!has_table || it.mnemonic() == Mnemonic::Int3) {
                break;
            }
        }
        targets.iter().all(|target| all.binary_search_by_key(target, Instruction::ip).is_ok()).then_some(all)
    }
}

fn is_call(it: &Instruction) -> bool {
    it.mnemonic() == Mnemonic::Call
}

fn ends_path(it: &Instruction) -> bool {
    matches!(it.mnemonic(), Mnemonic::Ret | Mnemonic::Jmp | Mnemonic::Ud2 | Mnemonic::Int3 | Mnemonic::INVALID)
}

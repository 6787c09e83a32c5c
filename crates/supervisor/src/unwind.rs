//! Unwinds a stack for people to read. It follows all registers, and ends where the next frame would be a guess.
//!
//! `stack` is much quicker, but knows only three registers. That is enough to tell places apart.

use crate::binary::Details;
use crate::mappings::Mapping;
use crate::memory::Memory;
use crate::stack::{Code, Frame};
use addr2line::gimli::{
    self, BaseAddresses, CfaRule, EndianSlice, EvaluationResult, LittleEndian, Register, RegisterRule, UnwindContext,
    UnwindExpression, UnwindSection, Value,
};
use nix::libc::{self, user_regs_struct};

type Bytes<'a> = EndianSlice<'a, LittleEndian>;

/// The registers by their numbers in DWARF, as far as they are known. The last is the address of the instruction.
type Registers = [Option<u64>; 17];
const FRAME_POINTER: usize = 6;
const STACK_POINTER: usize = 7;
const INSTRUCTION: usize = 16;

/// The places of those registers in a `ucontext_t`, and the offset of the first place.
const IN_CONTEXT: [i32; 17] = [
    libc::REG_RAX,
    libc::REG_RDX,
    libc::REG_RCX,
    libc::REG_RBX,
    libc::REG_RSI,
    libc::REG_RDI,
    libc::REG_RBP,
    libc::REG_RSP,
    libc::REG_R8,
    libc::REG_R9,
    libc::REG_R10,
    libc::REG_R11,
    libc::REG_R12,
    libc::REG_R13,
    libc::REG_R14,
    libc::REG_R15,
    libc::REG_RIP,
];
const CONTEXT_START: u64 = 40;

/// No rule of a compiler is longer, and a damaged one could loop.
const OPERATIONS_MAX: u32 = 256;

pub struct Unwinder<'a> {
    pub code: &'a Code,
    pub mappings: &'a [Mapping],
    pub memory: Memory,
}

/// The frames of a thread, with the innermost first.
#[derive(Default)]
pub struct Frames {
    pub addresses: Vec<u64>,
    /// Whether the last one is known to have no caller.
    pub is_whole: bool,
}

impl Unwinder<'_> {
    /// `details` reads the file of an address. The stack passes handlers of signals, and a jump to where no code is.
    pub fn frames<'d>(
        &self,
        cpu: &user_regs_struct,
        depth: usize,
        details: &dyn Fn(u64) -> Option<&'d Details>,
    ) -> Frames {
        let general = [cpu.rax, cpu.rdx, cpu.rcx, cpu.rbx, cpu.rsi, cpu.rdi, cpu.rbp, cpu.rsp];
        let numbered = [cpu.r8, cpu.r9, cpu.r10, cpu.r11, cpu.r12, cpu.r13, cpu.r14, cpu.r15, cpu.rip];
        let mut registers: Registers = std::array::from_fn(|at| general.iter().chain(&numbered).nth(at).copied());

        let (mut frames, mut has_called) = (Frames::default(), false);
        for _ in 0..2 * depth {
            let Some(address) = registers[INSTRUCTION].filter(|address| *address != 0 || !has_called) else {
                frames.is_whole = true;
                break;
            };
            if has_called && self.ends_handler(address) {
                let context = registers[STACK_POINTER].unwrap_or_default().wrapping_add(CONTEXT_START);
                (registers, has_called) = (IN_CONTEXT.map(|at| self.word(context.wrapping_add(8 * at as u64))), false);
                continue;
            }

            // A call can be the last instruction of its function.
            let address = address - u64::from(has_called);
            if has_called && !self.is_code(address) || frames.addresses.len() == depth {
                break;
            }
            frames.addresses.push(address);

            let details = details(address);
            let caller = match self.code.frame(address) {
                Some(Frame { binary, address }) if binary.go_code.contains(&address) => {
                    self.by_frame_pointer(&registers)
                }
                Some(frame) => details
                    .and_then(|details| self.by_tables(&frame, details, &registers))
                    .or_else(|| self.by_frame_pointer(&registers).filter(|caller| self.follows_call(caller))),
                None if has_called => None,
                None => self.by_pop(&registers).filter(|caller| self.follows_call(caller)),
            };
            let Some(caller) = caller else { break };
            (registers, has_called) = (caller, true);
        }
        frames
    }

    fn word(&self, address: u64) -> Option<u64> {
        self.memory.words(address).ok().map(|[word]| word)
    }

    fn is_code(&self, address: u64) -> bool {
        self.mappings.iter().any(|mapping| mapping.is_code && mapping.addresses.contains(&address))
    }

    /// Returns whether the code at an address calls `rt_sigreturn`, as all C libraries write it.
    fn ends_handler(&self, address: u64) -> bool {
        const SIGRETURN: [u8; 9] = [0x48, 0xc7, 0xc0, 0x0f, 0, 0, 0, 0x0f, 0x05];
        self.memory.read((address, SIGRETURN.len())).is_ok_and(|code| code == SIGRETURN)
    }

    /// Returns whether a guessed caller is one: `call` has the opcode E8, or FF with 2 in the middle of the next byte.
    fn follows_call(&self, caller: &Registers) -> bool {
        const LONGEST: usize = 7;
        let start = caller[INSTRUCTION].and_then(|address| address.checked_sub(LONGEST as u64));
        let code = start.filter(|start| self.is_code(*start)).and_then(|start| self.memory.read((start, LONGEST)).ok());
        code.is_some_and(|code| code[2] == 0xe8 || code.windows(2).any(|pair| pair[0] == 0xff && pair[1] >> 3 & 7 == 2))
    }

    /// Goes to the caller of a function that has not run any instruction.
    fn by_pop(&self, registers: &Registers) -> Option<Registers> {
        let (top, mut caller) = (registers[STACK_POINTER]?, *registers);
        (caller[INSTRUCTION], caller[STACK_POINTER]) = (Some(self.word(top)?), Some(top + 8));
        Some(caller)
    }

    fn by_frame_pointer(&self, registers: &Registers) -> Option<Registers> {
        let (frame, mut caller) = (registers[FRAME_POINTER]?, Registers::default());
        if frame != 0 {
            let [outer, address] = self.memory.words(frame).ok()?;
            (caller[FRAME_POINTER], caller[STACK_POINTER], caller[INSTRUCTION]) =
                (Some(outer), Some(frame + 16), Some(address));
        }
        Some(caller)
    }

    fn by_tables(&self, Frame { binary, address }: &Frame, details: &Details, own: &Registers) -> Option<Registers> {
        let tables = &binary.tables;
        let of_exceptions = || {
            let section = gimli::EhFrame::new(tables.eh_frame.as_ref()?, LittleEndian);
            let bases = BaseAddresses::default().set_eh_frame(tables.eh_frame_svma.as_ref()?.start);
            let Some((index, at)) = tables.eh_frame_hdr.as_ref().zip(tables.eh_frame_hdr_svma.as_ref()) else {
                let entry = section.fde_for_address(&bases, *address, UnwindSection::cie_from_offset).ok()?;
                return self.apply(&section, &bases, &entry, *address, own);
            };
            let bases = bases.set_eh_frame_hdr(at.start);
            let index = gimli::EhFrameHdr::new(index, LittleEndian).parse(&bases, 8).ok()?;
            let entry =
                index.table()?.fde_for_address(&section, &bases, *address, UnwindSection::cie_from_offset).ok()?;
            self.apply(&section, &bases, &entry, *address, own)
        };
        of_exceptions().or_else(|| {
            let (section, bases) =
                (gimli::DebugFrame::new(&details.debug_frame, LittleEndian), BaseAddresses::default());
            let entry = section.fde_for_address(&bases, *address, UnwindSection::cie_from_offset).ok()?;
            self.apply(&section, &bases, &entry, *address, own)
        })
    }

    /// Section 6.4 of DWARF 5.
    fn apply<'t>(
        &self,
        section: &impl UnwindSection<Bytes<'t>>,
        bases: &BaseAddresses,
        entry: &gimli::FrameDescriptionEntry<Bytes<'t>>,
        address: u64,
        own: &Registers,
    ) -> Option<Registers> {
        let mut context = UnwindContext::new();
        let row = entry.unwind_info_for_address(section, bases, &mut context, address).ok()?;
        let value = |register: Register| *own.get(usize::from(register.0))?;
        let evaluate = |rule: UnwindExpression<usize>, start: Option<u64>| {
            let mut evaluation = rule.get(section).ok()?.evaluation(entry.cie().encoding());
            evaluation.set_max_iterations(OPERATIONS_MAX);
            start.into_iter().for_each(|start| evaluation.set_initial_value(start));

            let mut state = evaluation.evaluate().ok()?;
            loop {
                state = match state {
                    EvaluationResult::Complete => return evaluation.value_result()?.to_u64(u64::MAX).ok(),
                    EvaluationResult::RequiresRegister { register, .. } => {
                        evaluation.resume_with_register(Value::Generic(value(register)?))
                    }
                    EvaluationResult::RequiresMemory { address, .. } => {
                        evaluation.resume_with_memory(Value::Generic(self.word(address)?))
                    }
                    _ => return None,
                }
                .ok()?;
            }
        };

        let frame = match *row.cfa() {
            CfaRule::RegisterAndOffset { register, offset } => value(register)?.wrapping_add_signed(offset),
            CfaRule::Expression(rule) => evaluate(rule, None)?,
        };
        let mut caller = *own;
        (caller[STACK_POINTER], caller[INSTRUCTION]) = (Some(frame), None);
        for (register, rule) in row.registers().filter(|(register, _)| usize::from(register.0) < own.len()) {
            caller[usize::from(register.0)] = match *rule {
                RegisterRule::SameValue => value(*register),
                RegisterRule::Register(other) => value(other),
                RegisterRule::Offset(offset) => self.word(frame.wrapping_add_signed(offset)),
                RegisterRule::ValOffset(offset) => Some(frame.wrapping_add_signed(offset)),
                RegisterRule::Expression(rule) => evaluate(rule, Some(frame)).and_then(|at| self.word(at)),
                RegisterRule::ValExpression(rule) => evaluate(rule, Some(frame)),
                _ => None,
            };
        }
        Some(caller)
    }
}

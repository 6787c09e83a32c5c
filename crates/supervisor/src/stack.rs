//! Finds the callers of a system call, or of any instruction.

use crate::binary::Binary;
use crate::mappings::Mapping;
use crate::memory::Memory;
use framehop::x86_64::{CacheX86_64, UnwindRegsX86_64, UnwinderX86_64};
use framehop::{FrameAddress, Unwinder};
use nix::libc::user_regs_struct;
use nix::unistd::Pid;
use splitbrain_kernel::files::PAGE;
use std::ops::Range;
use std::sync::Arc;

/// Enough to get through the libraries for input and output, and to tell the program's own reasons apart.
const DEPTH_MAX: usize = 20;

/// The stacks of these programs show the interpreter, and say nothing about what it runs.
const INTERPRETERS: [&str; 13] =
    ["python", "pypy", "java", "node", "ruby", "perl", "php", "lua", "beam", "dotnet", "bash", "dash", "busybox"];

/// The code in the memory of a process.
pub struct Code {
    /// The name of its executable.
    pub program: String,
    modules: Vec<Module>,
    unwinder: UnwinderX86_64<Arc<[u8]>>,
    rules: CacheX86_64,
}

struct Module {
    addresses: Range<u64>,
    /// How far the loader has moved it.
    bias: u64,
    binary: Arc<Binary>,
}

/// An instruction of a file.
pub struct Frame<'a> {
    pub binary: &'a Binary,
    pub address: u64,
}

impl Code {
    pub fn of(thread: Pid) -> Code {
        Code::read(thread, &INTERPRETERS)
    }

    pub fn with_interpreters(thread: Pid) -> Code {
        Code::read(thread, &[])
    }

    fn read(thread: Pid, skipped: &[&str]) -> Code {
        let path = std::fs::read_link(format!("/proc/{thread}/exe")).unwrap_or_default();
        let program = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let stem = program.split(|letter: char| letter == '.' || letter.is_ascii_digit()).next().unwrap_or_default();
        let mappings = if skipped.contains(&stem) { Vec::new() } else { Mapping::all(thread) };

        let module = |mapping: Mapping| {
            let binary = Binary::of(&mapping, thread)?;
            let bias = mapping.addresses.start.checked_sub(binary.address_of(mapping.offset)?)?;
            Some(Module { addresses: mapping.addresses, bias, binary })
        };
        let modules: Vec<Module> = mappings.into_iter().filter(|mapping| mapping.is_code).filter_map(module).collect();

        let mut unwinder = UnwinderX86_64::new();
        for Module { addresses, bias, binary } in &modules {
            unwinder.add_module(framehop::Module::new(String::new(), addresses.clone(), *bias, binary.tables.clone()));
        }
        Code { program, modules, unwinder, rules: CacheX86_64::new() }
    }

    pub fn frame(&self, address: u64) -> Option<Frame<'_>> {
        let module = self.modules.iter().find(|module| module.addresses.contains(&address))?;
        Some(Frame { binary: &module.binary, address: address - module.bias })
    }

    /// Returns the address of a thread, and then those of its callers as far as they are in files.
    pub fn unwind(&mut self, memory: Memory, registers: &user_regs_struct) -> Vec<u64> {
        let mut stack = Stack { memory, start: None, page: [0; PAGE] };
        let mut next = Some(FrameAddress::from_instruction_pointer(registers.rip));
        let mut registers = UnwindRegsX86_64::new(registers.rip, registers.rsp, registers.rbp);

        let mut addresses = Vec::with_capacity(DEPTH_MAX);
        while let Some(current) = next.filter(|_| addresses.len() < DEPTH_MAX)
            && self.frame(current.address_for_lookup()).is_some()
        {
            addresses.push(current.address_for_lookup());
            next = self.caller(current, &mut registers, &mut stack);
        }
        addresses
    }

    fn caller(
        &mut self,
        of: FrameAddress,
        registers: &mut UnwindRegsX86_64,
        stack: &mut Stack,
    ) -> Option<FrameAddress> {
        let frame = self.frame(of.address_for_lookup())?;
        let caller = if frame.binary.go_code.contains(&frame.address) {
            stack.follow_frame_pointer(registers)
        } else {
            let read = &mut |address| stack.word(address).ok_or(());
            self.unwinder.unwind_frame(of, registers, &mut self.rules, read).ok().flatten()
        };
        caller.and_then(FrameAddress::from_return_address)
    }
}

/// Reads a stack a page at a time.
struct Stack {
    memory: Memory,
    start: Option<u64>,
    page: [u8; PAGE],
}

impl Stack {
    fn word(&mut self, address: u64) -> Option<u64> {
        let offset = address as usize % PAGE;
        let start = address - offset as u64;
        if self.start != Some(start) {
            self.memory.read_into(start, &mut self.page).ok()?;
            self.start = Some(start);
        }
        self.page[offset..].first_chunk().copied().map(u64::from_le_bytes)
    }

    /// Returns the return address of a frame, and goes to its caller.
    fn follow_frame_pointer(&mut self, registers: &mut UnwindRegsX86_64) -> Option<u64> {
        let frame = Some(registers.bp()).filter(|frame| *frame != 0)?;
        registers.set_bp(self.word(frame)?);
        registers.set_sp(frame + 16);
        self.word(frame + 8)
    }
}

//! Replaces the vDSO, through which programs read the real clocks without a system call.
//!
//! The replacement is a tiny shared library with `clock_gettime`, `gettimeofday` and `time`, which read the page of
//! `clock.rs`. For all other functions of a vDSO, programs fall back to system calls.
//!
//! The page is at 0x7e9000000000: far below the libraries, but in the range that ThreadSanitizer leaves to programs.

use crate::clock::READING;
use crate::cpu::{Cpu, FEATURES_EDX};
use crate::machine::{CLOCK_FILE, Options};
use crate::memory::Memory;
use nix::errno::Errno;
use nix::libc::{AT_HWCAP, AT_HWCAP2, AT_MINSIGSTKSZ, AT_NULL, AT_RANDOM, AT_SYSINFO_EHDR};
use nix::sys::ptrace;
use nix::unistd::Pid;

#[rustfmt::skip]
const CLOCK_GETTIME: &[&[u8]] = &[
    &[0x8d, 0x47, 0xfe],                            //        lea eax, [rdi-2]  ; processor time?
    &[0x83, 0xf8, 0x01],                            //        cmp eax, 1
    &[0x76, 0x3e],                                  //        jbe slow
    &[0x83, 0xff, 0x07],                            //        cmp edi, 7        ; not one of the usual clocks?
    &[0x77, 0x39],                                  //        ja slow
    &[0x49, 0xb8, 0, 0, 0, 0, 0x90, 0x7e, 0, 0],    //        mov r8, PAGE
    &[0x49, 0xff, 0x08],                            //        dec qword [r8]    ; too many readings?
    &[0x78, 0x2a],                                  //        js slow
    &[0x49, 0x83, 0x40, 0x08, READING],             //        add qword [r8+8], READING
    &[0x49, 0x8b, 0x40, 0x08],                      //        mov rax, [r8+8]
    &[0x85, 0xff],                                  //        test edi, edi     ; CLOCK_REALTIME
    &[0x74, 0x05],                                  //        je real
    &[0x83, 0xff, 0x05],                            //        cmp edi, 5        ; CLOCK_REALTIME_COARSE
    &[0x75, 0x04],                                  //        jne split
    &[0x49, 0x03, 0x40, 0x10],                      // real:  add rax, [r8+16]
    &[0x31, 0xd2],                                  // split: xor edx, edx
    &[0xb9, 0x00, 0xca, 0x9a, 0x3b],                //        mov ecx, 1000000000
    &[0x48, 0xf7, 0xf1],                            //        div rcx
    &[0x48, 0x89, 0x06],                            //        mov [rsi], rax
    &[0x48, 0x89, 0x56, 0x08],                      //        mov [rsi+8], rdx
    &[0x31, 0xc0],                                  //        xor eax, eax
    &[0xc3],                                        //        ret
    &[0xb8, 0xe4, 0, 0, 0],                         // slow:  mov eax, SYS_clock_gettime
    &[0x0f, 0x05],                                  //        syscall
    &[0xc3],                                        //        ret
];

#[rustfmt::skip]
const GETTIMEOFDAY: &[&[u8]] = &[
    &[0x48, 0x85, 0xf6],                            //        test rsi, rsi     ; a time zone?
    &[0x75, 0x3f],                                  //        jne slow
    &[0x48, 0x85, 0xff],                            //        test rdi, rdi
    &[0x74, 0x3a],                                  //        je slow
    &[0x49, 0xb8, 0, 0, 0, 0, 0x90, 0x7e, 0, 0],    //        mov r8, PAGE
    &[0x49, 0xff, 0x08],                            //        dec qword [r8]
    &[0x78, 0x2b],                                  //        js slow
    &[0x49, 0x83, 0x40, 0x08, READING],             //        add qword [r8+8], READING
    &[0x49, 0x8b, 0x40, 0x08],                      //        mov rax, [r8+8]
    &[0x49, 0x03, 0x40, 0x10],                      //        add rax, [r8+16]
    &[0x31, 0xd2],                                  //        xor edx, edx
    &[0xb9, 0xe8, 0x03, 0, 0],                      //        mov ecx, 1000
    &[0x48, 0xf7, 0xf1],                            //        div rcx
    &[0x31, 0xd2],                                  //        xor edx, edx
    &[0xb9, 0x40, 0x42, 0x0f, 0],                   //        mov ecx, 1000000
    &[0x48, 0xf7, 0xf1],                            //        div rcx
    &[0x48, 0x89, 0x07],                            //        mov [rdi], rax
    &[0x48, 0x89, 0x57, 0x08],                      //        mov [rdi+8], rdx
    &[0x31, 0xc0],                                  //        xor eax, eax
    &[0xc3],                                        //        ret
    &[0xb8, 0x60, 0, 0, 0],                         // slow:  mov eax, SYS_gettimeofday
    &[0x0f, 0x05],                                  //        syscall
    &[0xc3],                                        //        ret
];

#[rustfmt::skip]
const TIME: &[&[u8]] = &[
    &[0x49, 0xb8, 0, 0, 0, 0, 0x90, 0x7e, 0, 0],    //        mov r8, PAGE
    &[0x49, 0xff, 0x08],                            //        dec qword [r8]
    &[0x78, 0x20],                                  //        js slow
    &[0x49, 0x83, 0x40, 0x08, READING],             //        add qword [r8+8], READING
    &[0x49, 0x8b, 0x40, 0x08],                      //        mov rax, [r8+8]
    &[0x49, 0x03, 0x40, 0x10],                      //        add rax, [r8+16]
    &[0x31, 0xd2],                                  //        xor edx, edx
    &[0xb9, 0x00, 0xca, 0x9a, 0x3b],                //        mov ecx, 1000000000
    &[0x48, 0xf7, 0xf1],                            //        div rcx
    &[0x48, 0x85, 0xff],                            //        test rdi, rdi
    &[0x74, 0x03],                                  //        je done
    &[0x48, 0x89, 0x07],                            //        mov [rdi], rax
    &[0xc3],                                        // done:  ret
    &[0xb8, 0xc9, 0, 0, 0],                         // slow:  mov eax, SYS_time
    &[0x0f, 0x05],                                  //        syscall
    &[0xc3],                                        //        ret
];

/// Runs before the first instruction of a program, whose address is in r12. The path follows the code.
#[rustfmt::skip]
const MAP_PAGE: &[&[u8]] = &[
    &[0xbf, 0x12, 0x10, 0, 0],                      // mov edi, ARCH_SET_CPUID  ; each `exec` resets it
    &[0x31, 0xf6],                                  // xor esi, esi
    &[0xb8, 0x9e, 0, 0, 0],                         // mov eax, SYS_arch_prctl  ; fails without CPUID faulting
    &[0x0f, 0x05],                                  // syscall
    &[0x48, 0x8d, 0x3d, 0x3f, 0, 0, 0],             // lea rdi, [path]
    &[0xbe, 0x02, 0, 0, 0],                         // mov esi, O_RDWR
    &[0xb8, 0x02, 0, 0, 0],                         // mov eax, SYS_open
    &[0x0f, 0x05],                                  // syscall
    &[0x49, 0x89, 0xc0],                            // mov r8, rax
    &[0x48, 0xbf, 0, 0, 0, 0, 0x90, 0x7e, 0, 0],    // mov rdi, PAGE
    &[0xbe, 0x00, 0x10, 0, 0],                      // mov esi, 4096
    &[0xba, 0x03, 0, 0, 0],                         // mov edx, PROT_READ | PROT_WRITE
    &[0x41, 0xba, 0x11, 0, 0, 0],                   // mov r10d, MAP_SHARED | MAP_FIXED
    &[0xb8, 0x09, 0, 0, 0],                         // mov eax, SYS_mmap
    &[0x0f, 0x05],                                  // syscall
    &[0x4c, 0x89, 0xc7],                            // mov rdi, r8
    &[0xb8, 0x03, 0, 0, 0],                         // mov eax, SYS_close
    &[0x0f, 0x05],                                  // syscall
    &[0x31, 0xd2],                                  // xor edx, edx             ; no function for `atexit`
    &[0x41, 0xff, 0xe4],                            // jmp r12
];

/// The frame of a signal has the real registers. With AMX, they take almost this many bytes.
const SIGNAL_FRAME_MAX: u64 = 12 << 10;

// The offsets of the parts of the library.
const DYNAMIC: u64 = 0xb0;
const HASH: u64 = 0x150;
const SYMBOLS: u64 = 0x170;
const SYMBOL_VERSIONS: u64 = 0x1d0;
const VERSIONS: u64 = 0x1d8;
const STRINGS: u64 = 0x210;
const START: u64 = 0x380;
const SIZE: u64 = 0x420;

/// The first two names begin at the offsets 1 and 17.
const NAMES: &[u8] = b"\0linux-vdso.so.1\0LINUX_2.6\0__vdso_clock_gettime\0__vdso_gettimeofday\0__vdso_time\0";

struct Function {
    /// The offsets of its name among the names, and of its code in the library.
    name: u64,
    offset: u64,
    code: &'static [&'static [u8]],
}

const FUNCTIONS: [Function; 3] = [
    Function { name: 27, offset: 0x270, code: CLOCK_GETTIME },
    Function { name: 48, offset: 0x2d0, code: GETTIMEOFDAY },
    Function { name: 68, offset: 0x330, code: TIME },
];

/// Returns numbers of these sizes in bytes, one after the other.
pub fn packed(sizes: &[usize], numbers: &[u64]) -> Vec<u8> {
    let fields = numbers.iter().zip(sizes.iter().cycle());
    fields.flat_map(|(number, size)| number.to_le_bytes().into_iter().take(*size)).collect()
}

/// Returns the library in the format ELF.
fn image(functions: &[Function]) -> Vec<u8> {
    // A shared object for x86-64 with two segments: all bytes, and the dynamic section.
    let header = packed(&[2, 2, 4, 8, 8, 8, 4, 2, 2, 2], &[3, 62, 1, 0, 64, 0, 0, 64, 56, 2]);
    let segments = [[1, 5, 0, 0, 0, SIZE, SIZE, 4096], [2, 4, DYNAMIC, DYNAMIC, DYNAMIC, 160, 160, 8]];

    let dynamic = [
        [14, 1],                        // DT_SONAME
        [4, HASH],                      // DT_HASH
        [5, STRINGS],                   // DT_STRTAB
        [6, SYMBOLS],                   // DT_SYMTAB
        [10, NAMES.len() as u64],       // DT_STRSZ
        [11, 24],                       // DT_SYMENT
        [0x6fff_fff0, SYMBOL_VERSIONS], // DT_VERSYM
        [0x6fff_fffc, VERSIONS],        // DT_VERDEF
        [0x6fff_fffd, 2],               // DT_VERDEFNUM
    ];

    // The library itself and `LINUX_2.6`, each with the hash of its name. Go's runtime needs them.
    let versions = [[1, 1, 1, 1, 0x0dee_bfa1, 20, 28, 1, 0], [1, 0, 2, 1, 0x03ae_75f6, 20, 0, 17, 0]];

    // One bucket leads to the first symbol, and each symbol to the next. All are global functions.
    let count = functions.len() as u64;
    let hash = Vec::from_iter([1, count + 1, 1, 0].into_iter().chain(2..=count).chain([0]));
    let symbol =
        |function: &Function| [function.name, 0x12, 0, 1, function.offset, function.code.concat().len() as u64];

    let mut parts = vec![
        (0, b"\x7fELF\x02\x01\x01".to_vec()),
        (16, header),
        (64, packed(&[4, 4, 8, 8, 8, 8, 8, 8], segments.as_flattened())),
        (DYNAMIC, packed(&[8], dynamic.as_flattened())),
        (HASH, packed(&[4], &hash)),
        (SYMBOLS + 24, packed(&[4, 1, 1, 2, 8, 8], &Vec::from_iter(functions.iter().flat_map(symbol)))),
        (SYMBOL_VERSIONS, packed(&[2], &[0, 2, 2, 2])),
        (VERSIONS, packed(&[2, 2, 2, 2, 4, 4, 4, 4, 4], versions.as_flattened())),
        (STRINGS, NAMES.to_vec()),
        (START, [&MAP_PAGE.concat(), CLOCK_FILE.as_bytes()].concat()),
    ];
    parts.extend(functions.iter().map(|function| (function.offset, function.code.concat())));

    let mut image = vec![0; SIZE as usize];
    for (offset, bytes) in parts {
        image[offset as usize..][..bytes.len()].copy_from_slice(&bytes);
    }
    image
}

/// Prepares a process that has just executed a program: replaces its vDSO and what the kernel has told it about
/// random bytes and the processor.
pub fn install(process: Pid, random: [u64; 2], &Options { cpu, has_whole_vdso, .. }: &Options) -> nix::Result<()> {
    let (memory, mut registers) = (Memory(process), ptrace::getregs(process)?);

    // The auxiliary vector follows the arguments and the environment on the stack.
    let [arguments] = memory.words(registers.rsp)?;
    let mut entry = registers.rsp + 8 * (arguments + 2);
    while memory.words(entry)? != [0] {
        entry += 8;
    }
    let mut vdso = None;
    for entry in (entry + 8..).step_by(16) {
        match memory.words(entry)? {
            [AT_NULL, _] => break,
            [AT_RANDOM, address] => memory.put_words(address, random)?,
            [AT_SYSINFO_EHDR, address] => vdso = Some(address),
            [AT_HWCAP, _] if cpu == Cpu::Fixed => memory.put_words(entry + 8, [FEATURES_EDX.into()])?,
            [AT_HWCAP2, _] if cpu == Cpu::Fixed => memory.put_words(entry + 8, [0])?,
            [AT_MINSIGSTKSZ, size] if cpu == Cpu::Fixed => memory.put_words(entry + 8, [size.max(SIGNAL_FRAME_MAX)])?,
            _ => {}
        }
    }

    // Only ptrace can write to pages that are read-only.
    let vdso = vdso.ok_or(Errno::ENOEXEC)?;
    let image = image(if has_whole_vdso { &FUNCTIONS } else { &FUNCTIONS[..1] });
    for (word, address) in image.as_chunks::<8>().0.iter().zip((vdso..).step_by(8)) {
        ptrace::write(process, address as ptrace::AddressType, i64::from_le_bytes(*word))?;
    }
    registers.r12 = registers.rip;
    registers.rip = vdso + START;
    ptrace::setregs(process, registers)
}

/* The addresses are those of src/process/protocol.rs. Programs are linked below them, or are position-independent. */
ENTRY(_start)
SECTIONS {
    . = 0x70000000;
    .text : {
        KEEP(*(.vdso)) . = ABSOLUTE(0x70001000); KEEP(*(.stubs)) . = ABSOLUTE(0x70001800); KEEP(*(.python))
        *(.text .text.* .rodata .rodata.*)
    }
    . = ALIGN(4096);
    .data : { *(.data .data.* .got .got.*) }
    .bss : { *(.bss .bss.*) . = ABSOLUTE(0x72000000); }
    /DISCARD/ : { *(.eh_frame* .gcc_except_table* .note* .comment) }
}

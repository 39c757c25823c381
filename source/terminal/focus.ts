/** While mode 1004 is set, the terminal sends `CSI I` when it gains the focus and `CSI O` when it loses it (xterm's ctlseqs). */
export const enableFocusSequence = '\x1b[?1004h';
export const disableFocusSequence = '\x1b[?1004l';

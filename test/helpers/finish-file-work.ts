const realImmediate = setImmediate;

/** Waits for real reads and writes of files, so that simulated time does not run on while the disk is slow. */
export async function finishFileWork(): Promise<void> {
  do await new Promise((resolve) => realImmediate(resolve));
  while (process.getActiveResourcesInfo().some((name) => /^FSReq|CloseReq$/.test(name)));
}

import { isSingleNodeCommand } from './commands.ts';
import { maxOutputChars } from './runner.ts';

/** A call is planned to fill half of the limit, so that responses may grow between two reads. */
const plannedChars = maxOutputChars.stdout / 2;

interface CommandSizes {
  readonly charsByNode: Map<string, number>;
  usualChars: number;
}

/** Further arguments, such as a container or a number of lines, change too often to be worth an entry each. */
const getKey = (command: readonly string[]): string => command.slice(0, 2).join(' ');

/** Remembers how much each node prints for a command, so that no call asks for more than fits in one response. */
export function createResponseSizes() {
  const byCommand = new Map<string, CommandSizes>();

  const getOrAddSizes = (command: readonly string[]): CommandSizes =>
    byCommand.getOrInsertComputed(getKey(command), () => ({ charsByNode: new Map(), usualChars: 0 }));

  return {
    /** Divides the nodes into calls, in their order. A node that was never read counts like those read last. */
    plan(command: readonly string[], nodes: readonly string[]): readonly (readonly string[])[] {
      const sizes = byCommand.get(getKey(command));
      if (!sizes) return [nodes];
      let batch: string[] = [];
      let batchChars = 0;
      const batches = [batch];
      for (const node of nodes) {
        const chars = sizes.charsByNode.get(node) ?? sizes.usualChars;
        if (batch.length > 0 && batchChars + chars > plannedChars) {
          batch = [];
          batchChars = 0;
          batches.push(batch);
        }
        batch.push(node);
        batchChars += chars;
      }
      return batches;
    },
    /** The nodes of one response get equal shares of it. */
    record(command: readonly string[], nodes: readonly string[], chars: number): void {
      if (nodes.length === 0 || isSingleNodeCommand(command)) return;
      const sizes = getOrAddSizes(command);
      sizes.usualChars = chars / nodes.length;
      for (const node of nodes) sizes.charsByNode.set(node, sizes.usualChars);
    },
    recordOverflow(command: readonly string[], nodes: readonly string[]): void {
      const { charsByNode } = getOrAddSizes(command);
      for (const node of nodes) {
        if (nodes.length === 1) charsByNode.set(node, maxOutputChars.stdout);
        else charsByNode.delete(node);
      }
    },
  };
}

import { readdirSync, readFileSync } from 'node:fs';

/** USER_HZ, the unit of the times in /proc/PID/stat. */
const TICKS_PER_SECOND = 100;

/** Returns the CPU time (s) of a process and its descendants, running or ended. Needs Linux. */
export function cpuOfTree(root: number): number {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(readStat);
  const ticksOf = (id: number): number =>
    processes.reduce(
      (sum, { pid, parent, ticks }) => sum + (pid === id ? ticks : 0) + (parent === id ? ticksOf(pid) : 0),
      0,
    );
  return ticksOf(root) / TICKS_PER_SECOND;
}

function readStat(pid: string): { pid: number; parent: number; ticks: number }[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number);
    return [
      { pid: Number(pid), parent: fields[1] ?? 0, ticks: fields.slice(11, 15).reduce((sum, time) => sum + time) },
    ];
  } catch {
    // The process has just ended, and its time goes to its parent.
    return [];
  }
}

package io.thalweg.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * What tells a process from a later user of its number. On Linux that is the boot of the machine and the clock ticks
 * from then to the start of the process: the time of day at which it started is computed anew from the clock each time,
 * and moves when somebody sets that. Elsewhere the system keeps the time.
 */
final class ProcessIdentity {
    private static final Path PROC = Path.of("/proc");
    private static final Path BOOT = PROC.resolve("sys/kernel/random/boot_id");
    /** Of the fields behind the name of the program, which is in parentheses and may hold anything. */
    private static final int STATE = 0;

    private static final int THREADS = 17;
    private static final int START_TICKS = 19;

    private ProcessIdentity() {}

    /** The identity of a live process; equal as long as it lives. */
    static String of(ProcessHandle process) {
        try {
            return "boot " + Files.readString(BOOT).strip() + " ticks "
                    + fields(process).get(START_TICKS);
        } catch (IOException e) {
            return "time " + startTime(process);
        }
    }

    /** Start by the clock, as it is set when this is called. */
    static String startTime(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toString).orElse("unknown");
    }

    /**
     * Whether the process still runs. One that has ended may be listed for long, if its parent never asks for its exit
     * status.
     */
    static boolean runs(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        try {
            return runs(fields(process));
        } catch (IOException e) {
            // Not Linux, or it has ended just now.
            return process.isAlive();
        }
    }

    /**
     * A process that was killed counts as ended when its last thread has: until then it has its files, and their locks.
     */
    static boolean runs(List<String> fields) {
        return !fields.get(STATE).equals("Z") || Integer.parseInt(fields.get(THREADS)) > 1;
    }

    private static List<String> fields(ProcessHandle process) throws IOException {
        return fields(Files.readString(PROC.resolve(process.pid() + "/stat")));
    }

    static List<String> fields(String all) {
        return List.of(all.substring(all.lastIndexOf(')') + 2).split(" "));
    }
}

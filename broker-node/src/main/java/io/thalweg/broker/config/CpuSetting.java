package io.thalweg.broker.config;

/** Reads {@code broker.cpus}. Every thread count of a broker is either fixed or derived from this number. */
final class CpuSetting {
    /** A container without a CPU limit sees all CPUs of its host. The launcher has the same number. */
    private static final int MAX_AUTOMATIC_CPUS = 16;

    private static final int MAX_CPUS = 1_024;

    /**
     * Gives the brokers and clients of tests several loops on a small machine. Child processes inherit the variable.
     * Its name does not start with {@code THALWEG_}, because released brokers would reject it.
     */
    private static final String MIN_LOOPS_VARIABLE = "TEST_THALWEG_MIN_LOOPS";

    private static final int CPUS_PER_LOOP = 2;

    static final Setting CPUS = new Setting(
            "broker.cpus",
            "auto",
            "a whole number from 1 to " + MAX_CPUS + ", or auto",
            "The number of CPUs for which the broker sizes its thread and buffer pools; auto is the number available to"
                    + " the JVM, up to " + MAX_AUTOMATIC_CPUS + ".");

    private CpuSetting() {}

    static int read(WrittenSettings values) throws SettingsException {
        String text = values.text(CPUS.key());
        if (text.equalsIgnoreCase("auto")) {
            int minLoops = Integer.parseInt(System.getenv().getOrDefault(MIN_LOOPS_VARIABLE, "0"));
            int available = Math.max(Runtime.getRuntime().availableProcessors(), minLoops * CPUS_PER_LOOP);
            return Math.min(available, MAX_AUTOMATIC_CPUS);
        }
        int cpus = VotersSetting.positive(text);
        if (cpus < 1 || cpus > MAX_CPUS) {
            throw values.notAllowed(CPUS.key());
        }
        return cpus;
    }
}

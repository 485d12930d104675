package io.ashlar.benchmarks.tools;

/** Decides from a result's description whether it may be published. */
public final class Publishable {
    public static final String NOT_STEADY = "not steady";
    public static final String DEV_SETTINGS = "without TLS and ZGC";

    private Publishable() {}

    public static boolean is(String description) {
        return SourceTree.isPublishable(description)
                && !description.contains(NOT_STEADY)
                && !description.contains(DEV_SETTINGS);
    }

    /**
     * @throws BenchmarkException with the remedy, if it may not
     */
    public static void check(String description) {
        SourceTree.checkPublishable(description);
        if (description.contains(NOT_STEADY)) {
            throw new BenchmarkException(
                    "--publish needs a steady rate, but got: "
                            + description
                            + "; stop other work on this machine, raise --warm-up, and measure without --add");
        }
        if (description.contains(DEV_SETTINGS)) {
            throw new BenchmarkException(
                    "--publish needs a server's settings; measure without --dev-settings and --add");
        }
    }
}

package io.ashlar.benchmarks.peers;

import java.util.List;

/** Decides, from repeated passes over the same loads, when a store's rate has stopped rising. */
final class WarmUp {
    /** A pass that beats the best one before it by more than this is still improving. */
    private static final double GAIN_MAX = 1.05;

    /** Rates pause on their way up while the JIT compilers take more of the CPU time than this. */
    private static final double COMPILER_SHARE_MAX = 0.05;

    private double best;

    /**
     * Records a pass, and returns whether the store is warm.
     *
     * @param rates of each load, in the same order in every pass
     * @param compilerShare the JIT compilers' share of the pass's CPU time
     */
    boolean isSteadyAfter(List<Double> rates, double compilerShare) {
        double mean = Math.exp(rates.stream().mapToDouble(Math::log).average().orElseThrow());
        boolean isSteady = mean <= GAIN_MAX * best && compilerShare <= COMPILER_SHARE_MAX;
        best = Math.max(best, mean);
        return isSteady;
    }
}

package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.tools.Load;
import io.ashlar.benchmarks.tools.Workplace;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs fio and reads its report. */
final class Fio {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    private Fio() {}

    /** Runs a load; {@code target} has the options that name the engine and what it opens. */
    static Initiator.Report run(Workplace place, List<String> target, Load load, int seconds) {
        List<String> options =
                List.of(
                        "--rw=" + load.pattern(),
                        "--bs=" + load.bytes(),
                        "--iodepth=" + load.depth(),
                        "--time_based",
                        "--runtime=" + seconds,
                        "--randrepeat=0",
                        "--norandommap",
                        "--percentile_list=50:99:99.9",
                        "--output-format=json");
        String said =
                place.run(START_LIMIT.plusSeconds(seconds), "fio", "--name=load", target, options);
        JsonNode job =
                JsonMapper.shared()
                        .readTree(said.substring(said.indexOf('{')))
                        .path("jobs")
                        .path(0);
        JsonNode seen = job.path(load.isWrite() ? "write" : "read");
        JsonNode times = seen.path("clat_ns");
        double runSeconds = seen.path("runtime").asDouble() / 1e3;
        return new Initiator.Report(
                seen.path("total_ios").asLong(),
                seen.path("io_bytes").asLong(),
                runSeconds,
                times.path("percentile").path("50.000000").asDouble() / 1e3,
                times.path("percentile").path("99.000000").asDouble() / 1e3,
                times.path("percentile").path("99.900000").asDouble() / 1e3,
                times.path("max").asDouble() / 1e3,
                0,
                (job.path("usr_cpu").asDouble() + job.path("sys_cpu").asDouble())
                        / 100
                        * runSeconds);
    }
}

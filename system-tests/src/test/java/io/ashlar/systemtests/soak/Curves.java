package io.ashlar.systemtests.soak;

import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The samples of a soak: whether they level off, and their picture. */
final class Curves {
    private record Sample(double minute, double value) {}

    /** The levels of a curve in the middle third of the run, and in the last. */
    record Trend(Quantity quantity, String name, double middle, double last) {
        double limit() {
            return middle * (1 + quantity.relativeTolerance) + quantity.absoluteTolerance;
        }

        boolean grows() {
            return last > limit();
        }

        @Override
        public String toString() {
            return "%s (%s): %.1f, then %.1f; the limit is %.1f"
                    .formatted(quantity.title, name, middle, last, limit());
        }
    }

    private final Map<Quantity, Map<String, List<Sample>>> curves = new EnumMap<>(Quantity.class);

    void add(Quantity quantity, String name, double minute, double value) {
        curves.computeIfAbsent(quantity, _ -> new LinkedHashMap<>())
                .computeIfAbsent(name, _ -> new ArrayList<>())
                .add(new Sample(minute, value));
    }

    List<Trend> trends() {
        List<Trend> trends = new ArrayList<>();
        curves.forEach((quantity, named) ->
                named.forEach((name, samples) ->
                        trends.add(
                                new Trend(
                                        quantity,
                                        name,
                                        level(quantity, samples, 1),
                                        level(quantity, samples, 2)))));
        return trends;
    }

    private static double level(Quantity quantity, List<Sample> samples, int third) {
        double[] values =
                samples
                        .subList(samples.size() * third / 3, samples.size() * (third + 1) / 3)
                        .stream()
                        .mapToDouble(Sample::value)
                        .sorted()
                        .toArray();
        return values[(int) Math.round(quantity.quantile * (values.length - 1))];
    }

    /** Writes {@code curves.gnuplot}, which has all samples, and from it {@code soak.svg}. */
    void draw(Path directory) throws IOException, InterruptedException {
        StringBuilder script =
                new StringBuilder(
                        """
                        set terminal svg size 1080,720 font 'sans-serif,11' background 'white'
                        set output '%s'
                        set multiplot layout 3,3
                        set grid
                        set key below
                        set xlabel 'minutes'
                        set xrange [0:*]
                        set yrange [0:*]
                        set offsets 0, 0, graph 0.1, 0
                        """
                                .formatted(directory.resolve("soak.svg")));
        curves.forEach((quantity, named) -> {
            StringJoiner plot = new StringJoiner(", ", "plot ", "\n");
            named.keySet().forEach(name -> plot.add("'-' with lines title '" + name + "'"));
            script.append("set title '").append(quantity.title).append("'\n").append(plot);
            for (List<Sample> samples : named.values()) {
                samples.forEach(
                        each -> script.append("%.1f %.2f\n".formatted(each.minute, each.value)));
                script.append("e\n");
            }
        });
        Path file = Files.writeString(directory.resolve("curves.gnuplot"), script);
        Program.run(Duration.ofMinutes(1), "gnuplot", file.toString()).orThrow();
    }
}

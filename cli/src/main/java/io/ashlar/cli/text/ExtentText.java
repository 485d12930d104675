package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import java.io.PrintWriter;
import java.util.Iterator;
import java.util.Locale;

/** Prints extents as a stream, because a large volume's may not fit in memory. */
public final class ExtentText {
    private static final String ROW = "%16s %16s  %s%n";

    private ExtentText() {}

    /** Prints one document in every format, shaped like the response for a single page. */
    public static void print(Connection connection, Iterator<Schemas.Extent> extents) {
        PrintWriter out = connection.out();
        extents.hasNext(); // fails before anything is printed
        switch (connection.output()) {
            case table -> {
                out.printf(Locale.ROOT, ROW, "OFFSET", "LENGTH", "KIND");
                extents.forEachRemaining(
                        e -> out.printf(Locale.ROOT, ROW, e.offset(), e.length(), e.kind()));
            }
            case json -> {
                String separator = "";
                out.print("{\"extents\": [");
                while (extents.hasNext()) {
                    Schemas.Extent e = extents.next();
                    out.printf(
                            "%s%n  {\"offset\": %s, \"length\": %s, \"kind\": \"%s\"}",
                            separator, e.offset(), e.length(), e.kind());
                    separator = ",";
                }
                out.println("], \"next\": null}");
            }
            case yaml -> {
                out.println(extents.hasNext() ? "extents:" : "extents: []");
                extents.forEachRemaining(e ->
                        out.printf(
                                "- offset: %s%n  length: %s%n  kind: %s%n",
                                e.offset(), e.length(), e.kind()));
                out.println("next: null");
            }
        }
        out.flush();
    }
}

package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.StaleViewOption;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume rewind}. */
@Command(
        name = "rewind",
        description = {
            "Roll a volume back to a point in time, as closely as its snapshots allow.",
            "Uses the newest snapshot at or before that time; 'ashlar snapshot schedule' ensures"
                    + " that there is one. The current contents are kept in a new snapshot.",
            "It is refused while a host that has used the volume is connected, or has lost its session."
        })
final class RewindCommand implements Runnable {
    /** UTC unless the text has an offset. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
                    .optionalStart()
                    .appendOffset("+HH:mm", "Z")
                    .optionalEnd()
                    .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
                    .toFormatter(Locale.ROOT);

    @Mixin private ConfirmingConnection connection;
    @Mixin private StaleViewOption staleViews;

    @Parameters(paramLabel = "NAME", description = "The volume.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Option(
            names = "--to",
            paramLabel = "TIME",
            description = "A time in UTC, for example 2026-12-17T10:00:00Z.")
    private @Nullable String to;

    @Option(names = "--by", paramLabel = "TIME", description = "How far back, for example 30min.")
    private @Nullable String by;

    @Override
    public void run() {
        Instant time = time();
        connection.change(
                Action.deleting(
                        "roll volume " + name + " back to its newest snapshot up to " + time),
                staleViews.applyTo(Api.rewind(name, new Schemas.Rewind(time.toString()))),
                done ->
                        "volume "
                                + name
                                + " is rolled back to snapshot "
                                + done.snapshot()
                                + " of "
                                + done.created()
                                + "; snapshot "
                                + done.kept()
                                + " keeps its previous contents\n");
    }

    private Instant time() {
        if ((to == null) == (by == null)) {
            throw connection.usage("give either --to or --by");
        }
        if (by != null) {
            return Instant.now().minusSeconds(connection.seconds(by));
        }
        try {
            return TIME.parse(String.valueOf(to).strip().replace(' ', 'T'), Instant::from);
        } catch (DateTimeParseException e) {
            throw connection.usage(
                    "'" + to + "' is not a time; write for example 2026-12-17T10:00:00Z");
        }
    }
}

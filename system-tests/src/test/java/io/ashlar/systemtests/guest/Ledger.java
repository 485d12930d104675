package io.ashlar.systemtests.guest;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A database of SQLite on a guest's root file system, under one transaction after the other. Each
 * has a number, writes it with a text that follows from it, and takes as much from one account as
 * it adds to the other; it is acknowledged when COMMIT has come back, with all of it on the disk.
 */
public final class Ledger {
    private static final Duration SHORT = Duration.ofSeconds(30);
    private static final String DIRECTORY = "/var/lib/ledger";

    private static final String START =
            """
            set -e
            mkdir -p /var/lib/ledger
            sqlite3 /var/lib/ledger/db "PRAGMA journal_mode = WAL;
                CREATE TABLE entry (n INTEGER PRIMARY KEY, text TEXT);
                CREATE TABLE account (id INTEGER PRIMARY KEY, balance INTEGER);
                INSERT INTO account VALUES (1, 0), (2, 0);"
            cat > /tmp/transactions << 'END'
            echo "PRAGMA synchronous = FULL;"
            for ((n = 1; ; n++)); do
                [ ! -e /tmp/enough ] || break
                echo "BEGIN;
                    INSERT INTO entry VALUES ($n, printf('%01000d', $n * $n));
                    UPDATE account SET balance = balance + $n WHERE id = 1;
                    UPDATE account SET balance = balance - $n WHERE id = 2;
                    COMMIT;
                    SELECT writefile('/tmp/acknowledged', $n);"
            done
            END
            echo 0 > /tmp/acknowledged
            setsid bash -c 'bash /tmp/transactions | sqlite3 -bail /var/lib/ledger/db > /dev/null 2> /tmp/errors
                echo $? > /tmp/status' > /dev/null 2>&1 &
            """;

    private static final String AWAIT =
            """
            enough=$(($(cat /tmp/acknowledged) + %d))
            until [ "$(cat /tmp/acknowledged)" -ge $enough ] 2> /dev/null; do
                [ ! -e /tmp/status ] || { cat /tmp/errors; exit 1; }
                sleep 0.2
            done
            echo $enough
            """;

    private static final String FINISH =
            """
            touch /tmp/enough
            until [ -e /tmp/status ]; do sleep 0.2; done
            [ "$(cat /tmp/status)" = 0 ] || { cat /tmp/errors; exit 1; }
            cat /tmp/acknowledged
            """;

    private static final String CHECK =
            """
            PRAGMA integrity_check;
            SELECT count(*), min(n), max(n), sum(text <> printf('%01000d', n * n)) FROM entry;
            SELECT sum(balance), max(balance) - (SELECT sum(n) FROM entry) FROM account;
            """;

    private final Guest guest;

    public Ledger(Guest guest) {
        this.guest = guest;
    }

    public void start() throws IOException, InterruptedException {
        guest.run(SHORT, START).orThrow();
    }

    /**
     * Waits for more acknowledged transactions.
     *
     * @throws AssertionError if the database fails, or takes longer
     */
    public long awaitMore(int count, Duration timeout) throws IOException, InterruptedException {
        return number(guest.run(timeout, AWAIT.formatted(count)));
    }

    /** Ends the load; returns the number of the last transaction. */
    public long finish() throws IOException, InterruptedException {
        return number(guest.run(Duration.ofSeconds(90), FINISH));
    }

    private static long number(Program.Result result) {
        return Long.parseLong(result.orThrow().output().strip());
    }

    /**
     * Looks into the database of a guest that is off: every transaction is there, once and whole.
     *
     * @param fileSystem as e2fsprogs name it
     * @param directory for a copy of it
     */
    public static void check(String fileSystem, Path directory, long transactions)
            throws IOException, InterruptedException {
        String copy = "rdump %s %s".formatted(DIRECTORY, directory);
        Program.run(SHORT, "debugfs", "-R", copy, fileSystem).orThrow();
        String database = directory.resolve("ledger/db").toString();
        List<String> said =
                Program.run(SHORT, "sqlite3", database, CHECK).orThrow().output().lines().toList();
        assertThat(said).containsExactly("ok", "%1$d|1|%1$d|0".formatted(transactions), "0|0");
    }
}

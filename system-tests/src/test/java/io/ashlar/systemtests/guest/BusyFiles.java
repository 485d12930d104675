package io.ashlar.systemtests.guest;

import java.io.IOException;
import java.time.Duration;

/**
 * An ext4 file system on a volume, under a load in a {@link Guest}, and what copies of the volume
 * must show, whenever they were made.
 *
 * <p>The load writes one file after the other, each like one of 16 sources: under another name,
 * with fsync; then it renames it to its number and its source's, with fsync of the directory, and
 * only then counts it as done. It keeps the last 12. So files that have a number are whole, none is
 * there without those before it, and the last is one that was done, or a later one. Beside that fio
 * overwrites pages of one file.
 */
public final class BusyFiles {
    private static final Duration SHORT = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofSeconds(90);

    /** Sets {@code disk} to the block device of a unit as {@link Initiators} names it. */
    private static final String DISK =
            """
            disk() {
                local generic=$(readlink /dev/$1)
                set -- /sys/class/scsi_generic/${generic##*/}/device/block/*
                disk=/dev/${1##*/}
            }
            """;

    /** Its blocks are smaller than those of volumes, so that these change in part. */
    private static final String START =
            """
            set -e
            disk %s
            mkfs.ext4 -q -F -b 1024 $disk
            mount -t ext4 $disk /mnt
            mkdir -p /mnt/files /tmp/sources /clone
            head -c 4194304 /dev/urandom > /mnt/pages
            sync -f /mnt
            cd /tmp/sources
            for k in {0..15}; do head -c $((k * k * 2500 + 1)) /dev/urandom > $k; done
            sha1sum * > /tmp/sums
            cat > /tmp/load << 'END'
            fio --name=pages --filename=/mnt/pages --size=4m --rw=randwrite --bs=4k --fsync=8 --thread \\
                --rate_iops=100 --time_based --runtime=600 --output=/tmp/fio &
            cd /mnt/files
            n=0
            while [ ! -e /tmp/enough ]; do
                n=$((n + 1))
                file=$n-$((n %% 16))
                cp /tmp/sources/${file#*-} new && sync new && mv new $file && sync . || exit 1
                [ $n -le 12 ] || rm $((n - 12))-* || exit 2
                echo $n > /tmp/done.new && mv /tmp/done.new /tmp/done # never half there
            done
            kill $! || exit 3 # fio has failed
            wait $!
            exit 0
            END
            echo 0 > /tmp/done
            rm -f /tmp/enough /tmp/load.status
            setsid bash -c 'bash /tmp/load > /tmp/load.out 2>&1; echo $? > /tmp/load.status' > /dev/null 2>&1 &
            """;

    private static final String AWAIT =
            """
            enough=$(($(cat /tmp/done) + %d))
            until read -r n < /tmp/done && [ $n -ge $enough ]; do
                [ ! -e /tmp/load.status ] || { cat /tmp/load.status /tmp/load.out /tmp/fio; exit 1; }
                sleep 0.1
            done
            echo $n
            """;

    private static final String FREEZE =
            """
            fsfreeze --freeze /mnt || exit
            cd /mnt && sha1sum files/* pages > /tmp/frozen.%s || { fsfreeze --unfreeze /mnt; exit 1; }
            """;

    private static final String FINISH =
            """
            touch /tmp/enough
            until [ -e /tmp/load.status ]; do sleep 0.1; done
            [ "$(cat /tmp/load.status)" = 0 ] || { cat /tmp/load.status /tmp/load.out /tmp/fio; exit 1; }
            disk %s
            umount /mnt && e2fsck -fn $disk
            """;

    /** Lists the files of a copy; then nothing may be left to mend. */
    private static final String READ =
            """
            disk %s
            mount -t ext4 -o %s $disk /clone || { dmesg | tail; exit 1; }
            (cd /clone && sha1sum files/* pages) > /tmp/found
            status=$?
            umount /clone && [ $status = 0 ] || exit 1
            e2fsck -fn $disk || exit
            """;

    private static final String COMPARE_WITH_SOURCES =
            """
            awk -v done=%d '
                NR == FNR {sum[$2] = $1; next}
                split($2, name, "[/-]") == 3 {
                    if ($1 != sum[name[3]]) {print $2 " is not whole"; bad = 1}
                    there[name[2] + 0]
                    if (name[2] + 0 > last) last = name[2] + 0
                }
                END {
                    if (last < done) {print "file " done " was done, the last one here is " last; bad = 1}
                    for (n = last; n > 0 && n > last - 12; n--) if (!(n in there)) {print "no file " n " before " last; bad = 1}
                    exit bad
                }' /tmp/sums /tmp/found
            """;

    /** Something to do while nothing is written. */
    public interface Body {
        void run() throws IOException, InterruptedException;
    }

    private final Guest guest;
    private final String unit;

    /**
     * @param unit that the file system is made on, such as "a-3"
     */
    public BusyFiles(Guest guest, String unit) {
        this.guest = guest;
        this.unit = unit;
    }

    /** Makes the file system and begins the load. */
    public void start() throws IOException, InterruptedException {
        guest.run(LONG, DISK + START.formatted(unit)).orThrow();
    }

    /**
     * Waits for more files; returns the number of the last that is done.
     *
     * @throws AssertionError if the load has failed, or takes longer
     */
    public long awaitMore(int files) throws IOException, InterruptedException {
        String output = guest.run(SHORT, AWAIT.formatted(files)).orThrow().output();
        return Long.parseLong(output.strip());
    }

    /**
     * Freezes the file system meanwhile, as a host does for a snapshot that needs no journal.
     *
     * @param copy a name for what its files are then
     */
    public void whileFrozen(String copy, Body body) throws IOException, InterruptedException {
        guest.run(SHORT, FREEZE.formatted(copy)).orThrow();
        try {
            body.run();
        } finally {
            guest.run(SHORT, "fsfreeze --unfreeze /mnt").orThrow();
        }
    }

    /** Ends the load, unmounts and checks the file system. */
    public void finish() throws IOException, InterruptedException {
        guest.run(LONG, DISK + FINISH.formatted(unit)).orThrow();
    }

    /**
     * A copy that was made while the load ran: the kernel replays the journal, and finds every file
     * whole that was done.
     *
     * @param done the last file that was done before the copy was asked for
     */
    public void checkCopy(String copyUnit, long done) throws IOException, InterruptedException {
        String script = READ.formatted(copyUnit, "rw") + COMPARE_WITH_SOURCES.formatted(done);
        guest.run(LONG, DISK + script).orThrow();
    }

    /** A copy that was made {@link #whileFrozen}: without its journal it has the same files. */
    public void checkFrozenCopy(String copyUnit, String copy)
            throws IOException, InterruptedException {
        String script = READ.formatted(copyUnit, "ro,noload") + "diff /tmp/frozen.%s /tmp/found\n";
        guest.run(LONG, DISK + script.formatted(copy)).orThrow();
    }
}

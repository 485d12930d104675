package io.ashlar.testsupport;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.volume.VolumeSnapshots;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Changes the layers of volumes that nobody writes to, so that there is nothing to hold. */
public record FakeSnapshots(MetadataClient metadata) implements VolumeSnapshots {
    @Override
    public void change(
            List<VolumeId> volumes,
            Function<SortedMap<VolumeId, Long>, Command> command,
            Executor executor,
            Consumer<Outcome> done) {
        SortedMap<VolumeId, Long> held = new TreeMap<>();
        metadata.state().volumes().values().stream()
                .filter(volume -> volumes.contains(volume.id()))
                .forEach(volume -> held.put(volume.id(), volume.accessEpoch()));
        metadata.submit(command.apply(held), executor, done);
    }
}

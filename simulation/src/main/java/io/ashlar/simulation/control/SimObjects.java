package io.ashlar.simulation.control;

import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The object store of a run. Requests take time, and a failed one may or may not take effect. */
final class SimObjects {
    private static final long LATENCY_NANOS_MAX = 200 * SimWorld.MILLI;

    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private final SimRandom random;

    private double failureChance;

    SimObjects(SimRandom random) {
        this.random = random;
    }

    void failWith(double chance) {
        failureChance = chance;
    }

    ObjectStore client(SimScheduler scheduler) {
        return new Client(scheduler);
    }

    private final class Client implements ObjectStore {
        private final SimScheduler scheduler;

        Client(SimScheduler scheduler) {
            this.scheduler = scheduler;
        }

        private <T> T request(Supplier<T> effect) {
            scheduler.pause(random.skewed(SimWorld.MILLI, LATENCY_NANOS_MAX));
            if (Thread.currentThread().isInterrupted() || random.chance(failureChance)) {
                if (random.chance(0.5)) {
                    effect.get();
                }
                throw StorageException.unavailable("the repository does not answer", "try again");
            }
            return effect.get();
        }

        @Override
        public boolean put(String name, byte[] data, int length) {
            byte[] copy = Arrays.copyOf(data, length);
            return request(() -> objects.putIfAbsent(name, copy) == null);
        }

        @Override
        public byte[] get(String name) {
            return request(() -> Optional.ofNullable(objects.get(name)))
                    .orElseThrow(() -> StorageException.missing(name))
                    .clone();
        }

        @Override
        public byte[] get(String name, long offset, int length) {
            return Arrays.copyOfRange(get(name), (int) offset, (int) offset + length);
        }

        @Override
        public OptionalLong size(String name) {
            return request(() ->
                    Stream.ofNullable(objects.get(name))
                            .mapToLong(object -> object.length)
                            .findAny());
        }

        @Override
        public List<Entry> list(String directory) {
            return request(() ->
                    objects.subMap(directory + "/", directory + "0").entrySet().stream()
                            .map(object -> {
                                String[] rest =
                                        object.getKey()
                                                .substring(directory.length() + 1)
                                                .split("/", 2);
                                return new Entry(
                                        rest[0], rest.length > 1 ? 0 : object.getValue().length);
                            })
                            .distinct()
                            .toList());
        }

        @Override
        public boolean delete(String name) {
            request(() -> objects.keySet().remove(name));
            return true;
        }

        @Override
        public void close() {}
    }
}

package io.ashlar.replication.coding;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StripeMapTest {
    private static final ChunkId CHUNK = new ChunkId(new VolumeId(1), 1, 0);

    /** 100 blocks of layer 1, and 21 of layer 3. */
    private static StripeMap sample() {
        List<Fragment> fragments =
                IntStream.range(0, 3)
                        .mapToObj(i -> new Fragment(new DeviceId(new UUID(i, 7)), 50 + i, -i))
                        .toList();
        List<Stripe.Extent> extents =
                List.of(new Stripe.Extent(1, 10, 100, 0), new Stripe.Extent(3, 0, 21, 100));
        return new StripeMap(
                List.of(
                        new Stripe(
                                new ErasureCode(2, 1),
                                fragments,
                                extents,
                                IntStream.range(0, 121).toArray())));
    }

    @Test
    void blocksKeepTheirPositionsWhileOthersDie() {
        var random = new SplittableRandom(1);
        StripeMap map = sample();
        int blocksMax = StripeMapCodec.blocksMax(map);
        BitSet live = new BitSet();
        live.set(10, 110);
        while (!live.isEmpty()) {
            BitSet dead = new BitSet();
            random.ints(3, 0, 128).forEach(dead::set);
            live.andNot(dead);
            Blocks stored = StripeMapCodec.encode(map.without(Map.of(1L, dead)));
            assertThat(stored.count()).isLessThanOrEqualTo(blocksMax);
            map = StripeMapCodec.decode(stored.data()).orElseThrow();
            BitSet found = new BitSet();
            for (StripeMap.Piece piece : map.find(new BlockRange(CHUNK, 0, 128))) {
                found.set(piece.extent().first(), piece.extent().end());
                assertThat(61 * piece.fragment() + piece.offset())
                        .isEqualTo(piece.extent().first() - 10);
                assertThat(piece.offset() + piece.extent().count()).isLessThanOrEqualTo(61);
            }
            assertThat(found).isEqualTo(live);
            assertThat(map.stripes().getFirst().deadBlocks()).isEqualTo(100 - live.cardinality());
        }
        assertThat(map.without(map.blocks()).isEmpty()).isTrue();
    }

    @Test
    void theStoredFormIsStable() {
        byte[] stored = StripeMapCodec.encode(sample()).data().array();
        assertThat(HexFormat.of().formatHex(stored, 0, 46))
                .isEqualTo(
                        "41534d3100000262344ae369000000010201"
                                + "00000000000000000000000000000007000000000000003200000000");
    }

    @Test
    void aMapWithAnyFlippedBitIsRefused() {
        byte[] stored = StripeMapCodec.encode(sample()).data().array();
        int length = 12 + ByteBuffer.wrap(stored).getInt(4);
        for (int bit = 0; bit < 8 * length; bit++) {
            byte[] damaged = stored.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(StripeMapCodec.decode(Payload.of(damaged))).as("bit %s", bit).isEmpty();
        }
    }
}

package io.ashlar.volume.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

/** How many connections may be open, or in login, at once. */
final class PlacesTest {
    private static InetAddress at(String address) {
        return InetAddress.ofLiteral(address);
    }

    /** Protects other hosts' logins from one that opens connections and says nothing. */
    @Test
    void oneSourceLeavesRoomForOthers() {
        ConnectionSlots places = new ConnectionSlots(5, 3);
        for (int i = 0; i < 3; i++) {
            assertThat(places.enter(at("192.0.2.1"))).isTrue();
        }
        assertThat(places.enter(at("192.0.2.1"))).isFalse();
        assertThat(places.enter(at("192.0.2.2"))).isTrue();
        assertThat(places.size()).isEqualTo(4);
        places.leave(at("192.0.2.1"));
        assertThat(places.enter(at("192.0.2.1"))).isTrue();
    }

    /** Protects the node: the listener has a limit over all sources. */
    @Test
    void theListenerHasALimitToo() {
        ConnectionSlots places = new ConnectionSlots(2, 2);
        assertThat(places.enter(at("192.0.2.1"))).isTrue();
        assertThat(places.enter(at("192.0.2.2"))).isTrue();
        assertThat(places.enter(at("192.0.2.3"))).isFalse();
        places.leave(at("192.0.2.2"));
        assertThat(places.enter(at("192.0.2.3"))).isTrue();
    }

    /** Protects from one IPv6 host with many addresses; link-local ones are hosts of their own. */
    @Test
    void aSubnetOfIpv6IsOneSource() {
        ConnectionSlots places = new ConnectionSlots(9, 1);
        assertThat(places.enter(at("2001:db8:0:1::1"))).isTrue();
        assertThat(places.enter(at("2001:db8:0:1::2"))).isFalse();
        assertThat(places.enter(at("2001:db8:0:2::1"))).isTrue();
        assertThat(places.enter(at("fe80::1"))).isTrue();
        assertThat(places.enter(at("fe80::2"))).isTrue();
    }

    /** Protects memory: sources are forgotten with their last connection. */
    @Test
    void forgetsSourcesThatHaveNone() {
        ConnectionSlots places = new ConnectionSlots(9, 3);
        for (int i = 0; i < 200; i++) {
            assertThat(places.enter(at("192.0.2." + i))).isTrue();
            places.leave(at("192.0.2." + i));
        }
        assertThat(places.size()).isZero();
        assertThat(places.sourceCount()).isZero();
    }
}

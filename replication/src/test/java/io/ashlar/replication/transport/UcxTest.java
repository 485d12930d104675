package io.ashlar.replication.transport;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is missing for UCX is named with its remedy. Needs no UCX. */
class UcxTest {
    @Test
    void aMissingLibraryNamesThePackage() {
        assertThatThrownBy(() -> UcxLibrary.open("libucp-absent.so.0"))
                .isInstanceOf(Ucx.Unavailable.class)
                .hasMessageContaining("install the package libucx0");
    }

    @Test
    void aMissingDeviceIsRefused() {
        assertThatThrownBy(() -> Ucx.open(true, Optional.of("absent_0:1")))
                .isInstanceOf(Ucx.Unavailable.class)
                .hasMessageContaining("there is no RDMA port absent_0:1");
    }
}

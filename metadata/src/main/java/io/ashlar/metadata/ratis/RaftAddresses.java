package io.ashlar.metadata.ratis;

import java.net.URI;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.internal.DnsNameResolverProvider;
import org.jspecify.annotations.Nullable;

/**
 * Resolves peers to their current addresses. Ratis connects to the address with which a peer
 * entered the configuration for the life of the process, and ignores a configuration change that
 * only changes addresses. That address is therefore treated as a name, resolved on each connect;
 * when a peer moves, its connections are reopened.
 *
 * <p>All of Ratis's channels use this resolver. Thread-safe.
 */
final class RaftAddresses extends NameResolverProvider {
    private static final RaftAddresses ALL = new RaftAddresses();
    private static final NameResolverProvider DNS = new DnsNameResolverProvider();

    /** Above that of DNS, so that names without a scheme come here. */
    private static final int PRIORITY = 6;

    static {
        NameResolverRegistry.getDefaultRegistry().register(ALL);
    }

    private final Map<String, String> moved = new ConcurrentHashMap<>();
    private final Set<Resolver> open = ConcurrentHashMap.newKeySet();

    private RaftAddresses() {}

    /**
     * Must be called before the first channel is opened: an earlier channel was resolved by DNS and
     * never follows a move.
     */
    static RaftAddresses all() {
        return ALL;
    }

    /** A target that always resolves to exactly this address. */
    static String exactly(String address) {
        return "dns:///" + address.replace("[", "%5B").replace("]", "%5D");
    }

    /**
     * Maps a name to an address.
     *
     * @return whether that changed the mapping
     */
    boolean put(String name, String address) {
        String former = moved.put(name, address);
        if (address.equals(former == null ? Peers.address(name) : former)) {
            return false;
        }
        open.forEach(resolver -> resolver.onMoved(name));
        return true;
    }

    private String find(String name) {
        String address = moved.get(name);
        return address == null ? Peers.address(name) : address;
    }

    @Override
    public String getDefaultScheme() {
        return "ashlar";
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        return new Resolver(target.getPath().substring(1), arguments);
    }

    /** The resolver of one channel; called in its synchronization context. */
    private final class Resolver extends NameResolver {
        private final String name;
        private final Args arguments;
        private @Nullable Listener2 listener;
        private @Nullable NameResolver present;
        private String address = "";

        Resolver(String name, Args arguments) {
            this.name = name;
            this.arguments = arguments;
        }

        @Override
        public String getServiceAuthority() {
            return Peers.address(name);
        }

        @Override
        public void start(Listener2 told) {
            listener = told;
            open.add(this);
            turn();
        }

        void onMoved(String which) {
            if (which.equals(name)) {
                arguments.getSynchronizationContext().execute(this::turn);
            }
        }

        private void turn() {
            Listener2 told = listener;
            String wanted = find(name);
            if (told == null || wanted.equals(address)) {
                return;
            }
            address = wanted;
            NameResolver former = present;
            NameResolver next = DNS.newNameResolver(URI.create(exactly(wanted)), arguments);
            present = next;
            if (former != null) {
                former.shutdown();
            }
            next.start(
                    new Listener2() {
                        @Override
                        public void onResult(ResolutionResult result) {
                            if (present == next) {
                                told.onResult(result);
                            }
                        }

                        @Override
                        public void onError(Status error) {
                            if (present == next) {
                                told.onError(error);
                            }
                        }
                    });
        }

        @Override
        public void refresh() {
            if (present != null) {
                present.refresh();
            }
        }

        @Override
        public void shutdown() {
            open.remove(this);
            listener = null;
            if (present != null) {
                present.shutdown();
            }
        }
    }
}

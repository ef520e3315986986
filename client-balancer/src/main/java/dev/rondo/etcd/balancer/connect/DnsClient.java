package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.transport.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AddressedEnvelope;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.resolver.dns.DefaultDnsCache;
import io.netty.resolver.dns.DnsCache;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsNameResolverTimeoutException;
import io.netty.resolver.dns.NoopAuthoritativeDnsServerCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queries DNS servers for host addresses and SRV records. Each lookup blocks for at most {@link
 * #MAX_DURATION}. Within that time, each server is tried up to twice, with a timeout of two seconds
 * for each query. Thread-safe.
 *
 * <p>The JDK's resolver is not suitable: it caches addresses for 30 seconds, which is too long if a
 * host has moved, and it does not return the time to live (TTL) of a record.
 *
 * <p>This class creates no thread and no socket before its first query. From then on, it keeps one
 * UDP socket open until it is closed.
 */
public final class DnsClient implements AutoCloseable {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);
  private static final String NO_RESPONSE = "did not answer";
  private static final String CLOSED = "the connection was closed";
  private static final Duration MAX_DURATION = QUERY_TIMEOUT.multipliedBy(2);
  private static final Duration MAX_RESOLVER_AGE = Duration.ofSeconds(10);

  /**
   * The longest time for which a resolved address is cached. This short cache protects the DNS
   * servers, because a disconnected endpoint looks up its host several times a second.
   */
  private static final int MAX_TTL_SECONDS = 1;

  private final DnsServers servers;
  private final FailedLookups failedLookups = new FailedLookups();
  private final ErrorResponseCounter errorResponses = new ErrorResponseCounter();
  private final LongSupplier nanoTime;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private @Nullable EventLoopGroup loops; // guarded by this
  private @Nullable DnsCache cache; // guarded by this
  private @Nullable DnsNameResolver resolver; // guarded by this
  private long resolverMadeAt; // guarded by this
  private boolean isClosed; // guarded by this
  private final Set<Future<?>> pendingQueries = ConcurrentHashMap.newKeySet();

  /**
   * Creates a client.
   *
   * @param servers the DNS servers to query, without any search domains; empty to use the operating
   *     system's servers and search domains
   * @param nanoTime a monotonic clock
   */
  public DnsClient(List<InetSocketAddress> servers, LongSupplier nanoTime) {
    this.servers = new DnsServers(List.copyOf(servers));
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the addresses of a host. The list is never empty.
   *
   * @throws UnknownHostException if the host has no address, or if no server responds. If a lookup
   *     of this host has {@linkplain FailedLookups failed recently}, that failure is thrown again
   *     without a new query.
   */
  List<InetAddress> addresses(String host) throws UnknownHostException {
    long start = nanoTime.getAsLong();
    failedLookups.throwIfBackingOff(host, start);
    try {
      List<InetAddress> found = queryAddresses(host);
      failedLookups.remove(host);
      return found;
    } catch (UnknownHostException e) {
      failedLookups.add(host, start, e);
      throw e;
    }
  }

  /** Makes the next lookup of {@code host} send a query, even if a lookup has just failed. */
  void forgetFailure(String host) {
    failedLookups.remove(host);
  }

  private List<InetAddress> queryAddresses(String host) throws UnknownHostException {
    long errorsBefore = errorResponses.count();
    try {
      return await(resolver -> resolver.resolveAll(host), MAX_DURATION.toNanos());
    } catch (UnknownHostException e) {
      if (errorResponses.count() != errorsBefore) {
        throw new ErrorResponseException(host, errorResponses.latest());
      }
      throw e.getCause() == null ? new EmptyAnswerException(host) : e;
    } catch (DnsException e) {
      var unknown = new UnknownHostException(host + ": " + e.getMessage());
      unknown.initCause(e);
      throw unknown;
    }
  }

  /**
   * Returns the SRV records of a service. The list is empty if the name does not exist or has no
   * SRV records, or if the records say that the service is not offered.
   *
   * @param name the full name, such as {@code _etcd-client._tcp.example.com}
   * @throws DnsException if no server returns a result
   */
  public List<SrvRecord> srvRecords(String name) throws DnsException {
    List<InetSocketAddress> inQueryOrder = servers.inQueryOrder(name);
    if (inQueryOrder.isEmpty()) {
      throw new DnsException(
          "no DNS server is configured on this machine; set dnsServers(...) on the builder");
    }
    long end = nanoTime.getAsLong() + MAX_DURATION.toNanos();
    Set<String> failures = new LinkedHashSet<>();
    for (InetSocketAddress server : inQueryOrder) {
      long left = end - nanoTime.getAsLong();
      if (left <= 0) {
        break;
      }
      try {
        return srvRecords(server, name, left);
      } catch (UnknownHostException | DnsException e) {
        failures.add(name(server) + " " + e.getMessage());
      }
    }
    throw new DnsException(String.join(", ", failures));
  }

  private static String name(InetSocketAddress server) {
    InetAddress address = server.getAddress();
    String host = address == null ? server.getHostString() : address.getHostAddress();
    return "DNS server " + host + " port " + server.getPort();
  }

  private List<SrvRecord> srvRecords(InetSocketAddress server, String name, long nanos)
      throws UnknownHostException, DnsException {
    AddressedEnvelope<DnsResponse, InetSocketAddress> envelope =
        await(
            resolver -> resolver.query(server, new DefaultDnsQuestion(name, DnsRecordType.SRV)),
            nanos);
    try {
      DnsResponse response = envelope.content();
      if (response.code().equals(DnsResponseCode.NXDOMAIN)) {
        return List.of();
      }
      if (!response.code().equals(DnsResponseCode.NOERROR)) {
        throw new DnsException("answered " + response.code());
      }
      return srvRecords(response);
    } catch (IndexOutOfBoundsException | CorruptedFrameException e) {
      throw new DnsException("sent a record that cannot be read: " + e.getMessage());
    } finally {
      envelope.release();
    }
  }

  private static List<SrvRecord> srvRecords(DnsResponse response) {
    List<SrvRecord> records = new ArrayList<>();
    for (int i = 0; i < response.count(DnsSection.ANSWER); i++) {
      if (response.recordAt(DnsSection.ANSWER, i) instanceof DnsRawRecord record
          && record.type().equals(DnsRecordType.SRV)) {
        SrvRecord service = srvRecord(record);
        if (!service.target().isEmpty()) { // the target "." means that the service is not offered
          records.add(service);
        }
      }
    }
    return records;
  }

  private static SrvRecord srvRecord(DnsRawRecord record) {
    ByteBuf content = record.content().duplicate();
    int priority = content.readUnsignedShort();
    content.skipBytes(2); // the weight
    int port = content.readUnsignedShort();
    String target = DefaultDnsRecordDecoder.decodeName(content).toLowerCase(Locale.ROOT);
    return new SrvRecord(
        priority,
        port,
        target.substring(0, target.length() - 1),
        Duration.ofSeconds(record.timeToLive()));
  }

  /**
   * Starts a query and waits for its result. Blocks the calling thread, which is never an I/O
   * thread.
   */
  private <T> T await(Function<DnsNameResolver, Future<T>> question, long nanos)
      throws UnknownHostException, DnsException {
    Future<T> answer = startQuery(question);
    try {
      if (!answer.await(nanos, TimeUnit.NANOSECONDS) && answer.cancel(false)) {
        throw new DnsException(NO_RESPONSE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      answer.cancel(false);
      throw new DnsException("could not be queried: the thread was interrupted");
    } finally {
      pendingQueries.remove(answer);
    }
    if (answer.isCancelled()) {
      throw new DnsException(CLOSED);
    }
    Throwable cause = answer.cause();
    if (cause == null) {
      return answer.getNow();
    }
    if (cause instanceof UnknownHostException unknown) {
      throw unknown;
    }
    throw new DnsException(
        cause instanceof DnsNameResolverTimeoutException
            ? NO_RESPONSE
            : "could not be queried: " + cause.getMessage());
  }

  /**
   * Starts a query unless the client is closed. Synchronized, so that {@link #close} cancels every
   * query that was started.
   */
  private synchronized <T> Future<T> startQuery(Function<DnsNameResolver, Future<T>> question)
      throws DnsException {
    if (isClosed) {
      throw new DnsException(CLOSED);
    }
    if (loops == null) {
      loops = EventLoops.one("rondo-dns", loader);
    }
    Future<T> answer = question.apply(recentResolver(loops));
    pendingQueries.add(answer);
    return answer;
  }

  /**
   * Returns the current resolver, after replacing it if it is older than {@link #MAX_RESOLVER_AGE}.
   * Each new resolver sends from a new random port, which makes responses harder to forge. A new
   * resolver for every query would be too expensive, because Netty draws 16,384 secure random
   * numbers for each resolver.
   */
  private DnsNameResolver recentResolver(EventLoopGroup loops) {
    long now = nanoTime.getAsLong();
    DnsNameResolver old = resolver;
    if (old != null && now - resolverMadeAt < MAX_RESOLVER_AGE.toNanos()) {
      return old;
    }
    DnsNameResolver made = newResolver(loops);
    resolver = made;
    resolverMadeAt = now;
    if (old != null) { // close it later, so that its running queries can finish
      var unused = loops.schedule(old::close, MAX_DURATION.toNanos(), TimeUnit.NANOSECONDS);
    }
    return made;
  }

  @SuppressWarnings("deprecation") // Netty 4.1.110 lacks the replacement for channelType
  private DnsNameResolver newResolver(EventLoopGroup loops) {
    if (cache == null) {
      cache = new SharedCache();
    }
    DnsNameResolverBuilder builder =
        new DnsNameResolverBuilder(loops.next())
            .channelType(NioDatagramChannel.class)
            .socketChannelType(NioSocketChannel.class) // for responses that are too large for UDP
            .nameServerProvider(servers)
            .queryTimeoutMillis(QUERY_TIMEOUT.toMillis())
            .hostsFileEntriesResolver((name, types) -> null) // HostLookup reads the hosts file
            .dnsQueryLifecycleObserverFactory(question -> errorResponses)
            .resolveCache(cache)
            .cnameCache(NoopDnsCnameCache.INSTANCE)
            .authoritativeDnsServerCache(NoopAuthoritativeDnsServerCache.INSTANCE)
            .completeOncePreferredResolved(false);
    if (!servers.areSystemServers()) {
      builder.searchDomains(List.of());
    }
    return builder.build();
  }

  /** Cancels all queries, and waits for the DNS thread to stop. Closing twice has no effect. */
  @Override
  public synchronized void close() {
    isClosed = true;
    awaitSockets();
    pendingQueries.forEach(answer -> answer.cancel(false)); // before the event loop stops
    if (resolver != null) {
      resolver.close();
      resolver = null;
    }
    EventLoops.close(loops);
    EventLoops.awaitEnd(loops);
    loops = null;
  }

  /**
   * Waits until a newly created resolver has opened its socket, because Netty logs a failure with a
   * stack trace if a query is cancelled before then. Opening the socket takes two consecutive tasks
   * on the event loop, so this method waits for two empty tasks.
   */
  private void awaitSockets() {
    for (int task = 0; task < 2 && loops != null; task++) {
      var unused = loops.submit(() -> {}).awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
  }

  /**
   * The address cache that successive resolvers share. It ignores {@link #clear}, because a
   * resolver clears its cache when it is closed, and the next resolver still needs the entries.
   */
  private static final class SharedCache extends DefaultDnsCache {
    SharedCache() {
      super(0, MAX_TTL_SECONDS, 0); // failures are cached by FailedLookups instead
    }

    @Override
    public void clear() {}
  }
}

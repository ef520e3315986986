package dev.rondo.etcd.integration.futures;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.cluster.maintenance.SnapshotProgress;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.jetcd.RondoJetcd;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import java.io.OutputStream;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** An application: its clients, and an argument for each type of parameter. */
final class MethodCaller implements AutoCloseable {
  static final String NAME = "name";

  /** So long that nothing goes away by itself. */
  static final Duration LONG = Duration.ofMinutes(10);

  final HandOvers handOvers = new HandOvers();
  final EtcdMember member;
  final Etcd etcd;
  final Client jetcd;
  final LeaseId lease;

  /** The streams that stay open for what the caller holds on purpose. */
  final List<String> streams = new ArrayList<>();

  private final List<Object> arguments = new ArrayList<>();

  MethodCaller(EtcdMember member, Path folder) {
    this.member = member;
    this.etcd =
        Etcd.builder()
            .endpoints(member.endpoint())
            .executor(handOvers)
            .grpc(GrpcTuning.builder().interceptor(handOvers).build())
            .build();
    this.jetcd = RondoJetcd.over(etcd);
    this.lease = etcd.leases().grant(LONG).id();
    addArguments(folder);
    addArgumentsOfJetcd();
  }

  /** The cluster refuses changes of members with these, for the ids and URLs that they name. */
  private void addArguments(Path folder) {
    Function<Transaction, String> code =
        transaction -> {
          transaction.put(NAME, transaction.get(NAME).isPresent() ? "again" : "first");
          return "done";
        };
    arguments.addAll(
        List.of(
            NAME,
            NAME.toCharArray(),
            Bytes.utf8(NAME),
            KeyRange.prefix(NAME),
            LONG,
            1L,
            true,
            lease,
            Revision.of(1),
            (Consumer<Object>) options -> {},
            code,
            Codec.<Object>of(value -> Bytes.utf8(value.toString()), bytes -> bytes),
            Txn.of(Op.put(NAME, NAME)),
            (WatchListener) batch -> {},
            Permission.read(KeyRange.key(NAME)),
            MemberId.of(1),
            new URI[] {URI.create(member.peerUrl())},
            Endpoint.parse(member.endpoint()),
            new Alarm(MemberId.of(1), AlarmType.NOSPACE),
            folder.resolve("backup.db"),
            (SnapshotProgress) (written, remaining) -> {},
            new CompletableFuture<>()));
  }

  private void addArgumentsOfJetcd() {
    ByteSequence name = ByteSequence.from(NAME, UTF_8);
    arguments.addAll(
        List.of(
            name,
            TimeUnit.SECONDS,
            GetOption.DEFAULT,
            PutOption.DEFAULT,
            DeleteOption.DEFAULT,
            CompactOption.DEFAULT,
            LeaseOption.DEFAULT,
            new LeaderKey(name, name, 1, 1),
            io.etcd.jetcd.auth.Permission.Type.READ,
            List.of(URI.create(member.peerUrl())),
            URI.create(member.endpoint()),
            new AlarmMember(1, io.etcd.jetcd.maintenance.AlarmType.NOSPACE),
            OutputStream.nullOutputStream()));
  }

  /** Uses {@code argument} for all parameters of its type. */
  MethodCaller with(Object argument) {
    arguments.add(0, argument);
    return this;
  }

  /** Returns the client for a lease that is kept on purpose. */
  LeaseClient keeping() {
    streams.add("LeaseKeepAlive");
    return etcd.leases();
  }

  /** Returns a client whose session is open. */
  CoordinationClient coordination() {
    streams.add("LeaseKeepAlive");
    return etcd.coordination().with(etcd.coordination().session(LONG));
  }

  /** Lets somebody else hold the lock, which is also the leadership. */
  MethodCaller behindAHolder() {
    LeaseId other = etcd.leases().grant(LONG).id();
    etcd.kv().put(NAME + "/" + Long.toHexString(other.value()), "", put -> put.lease(other));
    return this;
  }

  CompletableFuture<?> call(Object receiver, Method method) throws ReflectiveOperationException {
    List<Object> values = new ArrayList<>();
    for (Class<?> type : method.getParameterTypes()) {
      boolean isMargin = type == Duration.class && values.contains(LONG);
      values.add(isMargin ? Duration.ofSeconds(1) : argument(type));
    }
    return (CompletableFuture<?>) method.invoke(receiver, values.toArray());
  }

  private Object argument(Class<?> type) {
    return arguments.stream()
        .filter(MethodType.methodType(type).wrap().returnType()::isInstance)
        .findFirst()
        .orElseThrow(() -> new AssertionError("add an argument of " + type));
  }

  @Override
  public void close() {
    handOvers.passAll();
    jetcd.close();
    etcd.close();
    handOvers.close();
  }
}

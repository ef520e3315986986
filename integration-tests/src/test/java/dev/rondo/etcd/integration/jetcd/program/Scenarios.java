package dev.rondo.etcd.integration.jetcd.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Preconditions;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.StatusRuntimeException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A group of scenarios: public methods that use a client and {@link #note} what they see. */
abstract class Scenarios {
  static final long MISSING = 4711;

  private final List<String> notes = new ArrayList<>();
  String endpoint;

  /** Has a namespace of its own in each scenario. */
  Client client;

  KV kv;

  /** Runs a scenario, and returns its notes. */
  final List<String> run(Method scenario, String member) throws IllegalAccessException {
    endpoint = member;
    notes.clear();
    try (Client opened = builder().namespace(bytes(scenario.getName() + "/")).build()) {
      client = opened;
      kv = opened.getKVClient();
      scenario.invoke(this);
    } catch (InvocationTargetException e) {
      note("BROKEN", e.getCause() + " " + Arrays.toString(e.getCause().getStackTrace()));
    }
    return notes;
  }

  final ClientBuilder builder() {
    return Client.builder().endpoints(endpoint);
  }

  final void note(String what, Object... seen) {
    notes.add(what + ": " + Stream.of(seen).map(String::valueOf).collect(Collectors.joining(", ")));
  }

  /** Writes a key, and returns the revision. */
  final long put(String key, String value) {
    return await(kv.put(bytes(key), bytes(value))).getHeader().getRevision();
  }

  final long grant(long seconds) {
    return await(client.getLeaseClient().grant(seconds)).getID();
  }

  final List<KeyValue> under(String prefix) {
    return await(kv.get(bytes(prefix), GetOption.builder().isPrefix(true).build())).getKvs();
  }

  /** Watches a prefix. jetcd may miss what is written before the notice of the creation. */
  final Recorder<WatchResponse> watch(Client watching, String prefix, WatchOption.Builder option) {
    Recorder<WatchResponse> seen = new Recorder<>();
    watching
        .getWatchClient()
        .watch(
            bytes(prefix),
            option.isPrefix(true).withCreateNotify(true).build(),
            seen::onNext,
            seen::onError,
            seen::onCompleted);
    Preconditions.checkState(seen.next().isCreatedNotify(), "the notice must come first");
    return seen;
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  static <T> T await(CompletableFuture<T> future) {
    return future.copy().orTimeout(30, TimeUnit.SECONDS).join();
  }

  static String text(KeyValue kv) {
    return kv.getKey() + "=" + kv.getValue();
  }

  static List<String> texts(List<KeyValue> kvs) {
    return kvs.stream().map(Scenarios::text).toList();
  }

  static boolean isWhole(Response response) {
    Response.Header header = response.getHeader();
    return header.getClusterId() != 0
        && header.getMemberId() != 0
        && header.getRevision() > 0
        && header.getRaftTerm() > 0;
  }

  /** Describes the failure that a callback of {@code future} gets. */
  static String failure(CompletableFuture<?> future) {
    return await(future.handle((result, failure) -> failure == null ? "none" : describe(failure)));
  }

  static String thrown(Runnable action) {
    try {
      action.run();
      return "nothing";
    } catch (RuntimeException e) {
      return describe(e);
    }
  }

  /** Describes an exception by its class and code, and by its text if that is etcd's. */
  static String describe(Throwable failure) {
    String name = failure.getClass().getSimpleName();
    if (failure instanceof CompletionException) {
      return name + " of " + describe(failure.getCause());
    }
    if (String.valueOf(failure.getMessage()).matches("(\\w+: )?etcdserver: .*")) {
      name += " '" + failure.getMessage() + "'";
    }
    if (failure instanceof StatusRuntimeException grpc) {
      return name + " " + grpc.getStatus().getCode();
    }
    return failure instanceof EtcdException etcd ? name + " " + etcd.getErrorCode() : name;
  }
}

package dev.rondo.etcd.integration.differential;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.rondo.etcd.companion.wire.ElectionGrpc;
import dev.rondo.etcd.companion.wire.LockGrpc;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.WatchGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request to one member.
 *
 * <p>Its text is, for example, {@code @1 alice: Put key: "a" value: "1"}: the number of the member,
 * which is omitted for the first one, the user if there is one, the method, and the request in
 * protobuf's text format with {@link Symbols}.
 *
 * @param member the number of the member that receives the request
 * @param user the user whose latest token is sent; empty for none
 */
record ProgramStep(int member, String user, MethodDescriptor<?, ?> method, Message request) {
  private static final Map<String, MethodDescriptor<?, ?>> METHODS =
      Stream.of(
              KVGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              WatchGrpc.getServiceDescriptor(),
              ClusterGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor(),
              AuthGrpc.getServiceDescriptor(),
              LockGrpc.getServiceDescriptor(),
              ElectionGrpc.getServiceDescriptor())
          .map(ServiceDescriptor::getMethods)
          .flatMap(methods -> methods.stream())
          .collect(Collectors.toMap(MethodDescriptor::getBareMethodName, Function.identity()));
  private static final Pattern WRITTEN = Pattern.compile("(?:@(\\d) )?(?:(\\w+): )?(\\w+) ?(.*)");

  /** Returns a request to the first member. */
  static ProgramStep of(MethodDescriptor<?, ?> method, Message request) {
    return new ProgramStep(0, "", method, request);
  }

  static ProgramStep parse(String line) {
    var written = WRITTEN.matcher(line);
    if (!written.matches() || !METHODS.containsKey(written.group(3))) {
      throw new IllegalArgumentException("not a step: " + line);
    }
    var method = METHODS.get(written.group(3));
    var request = prototype(method).newBuilderForType();
    try {
      TextFormat.merge(Symbols.number(written.group(4)), request);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException("not a request: " + line, e);
    }
    int member = written.group(1) == null ? 0 : Integer.parseInt(written.group(1));
    return new ProgramStep(
        member, Objects.requireNonNullElse(written.group(2), ""), method, request.build());
  }

  private static Message prototype(MethodDescriptor<?, ?> method) {
    var marshaller = (PrototypeMarshaller<?>) method.getRequestMarshaller();
    return (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
  }

  ProgramStep askedOf(int member) {
    return new ProgramStep(member, user, method, request);
  }

  ProgramStep sentBy(String user) {
    return new ProgramStep(member, user, method, request);
  }

  boolean is(MethodDescriptor<?, ?> method) {
    return this.method.getFullMethodName().equals(method.getFullMethodName());
  }

  /**
   * Returns whether etcd may renew a lease because of this step. Its lock and election services
   * start renewals and stop them at once, so that one in many thousands is sent. A question for the
   * leader of an election does so for the lease -1.
   */
  boolean mayRenewByChance() {
    return is(LockGrpc.getLockMethod())
        || ElectionGrpc.SERVICE_NAME.equals(method.getServiceName());
  }

  @Override
  public String toString() {
    var asked = member == 0 ? "" : "@" + member + " ";
    var sender = user.isEmpty() ? "" : user + ": ";
    return (asked + sender + method.getBareMethodName() + " " + Symbols.name(Texts.of(request)))
        .strip();
  }
}

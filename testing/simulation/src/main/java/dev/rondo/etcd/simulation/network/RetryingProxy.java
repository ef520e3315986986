package dev.rondo.etcd.simulation.network;

import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.CallHeaders;
import dev.rondo.etcd.simulation.member.CallReceiver;
import dev.rondo.etcd.simulation.member.CallReply;
import dev.rondo.etcd.simulation.member.HealthMethod;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A proxy that retries unary calls, as service meshes do. It gives up a first try that may still
 * take effect, sends the request again, and passes on only the last answer.
 */
public final class RetryingProxy {
  /** How often the last try meets a member that has just lost its leader. */
  private static final double REFUSALS = 0.3;

  private final EventLoop loop;
  private final List<SimulatedMember> members;
  private final Lane lane;
  private double rate;
  private Consumer<SimulatedMember> onRepeat = target -> {};

  /** Creates a proxy that does not retry yet. */
  public RetryingProxy(EventLoop loop, List<SimulatedMember> members) {
    this.loop = loop;
    this.members = members;
    this.lane = new Lane(loop, "proxy", () -> false);
  }

  /** Sends each call twice with this probability. */
  public void repeat(double probability) {
    rate = probability;
  }

  /** Calls {@code listener} with the member that each repeated call was meant for. */
  public void onRepeat(Consumer<SimulatedMember> listener) {
    onRepeat = listener;
  }

  CallReceiver open(
      SimulatedMember target, MethodDescriptor<?, ?> method, CallHeaders headers, CallReply reply) {
    return request -> {
      BiConsumer<SimulatedMember, CallReply> send =
          (member, back) -> member.open(method, headers, back).receive(request);
      if (loop.chance(rate)) {
        onRepeat.accept(target);
        SimulatedMember other = loop.oneOf(members);
        Duration delay = loop.millis(0.01, 10_000);
        loop.note("proxy: also sends", method.getBareMethodName(), "to", other, "in", delay);
        CallReply ignored = new CallReply(response -> {}, status -> {});
        lane.after(delay, () -> other.whenRunning(() -> send.accept(other, ignored)));
        if (loop.chance(REFUSALS) && !method.equals(HealthMethod.CHECK)) {
          reply.end(EtcdError.NO_LEADER.status());
        } else {
          lane.after(
              loop.millis(0.01, 50), () -> target.whenRunning(() -> send.accept(target, reply)));
        }
      } else {
        send.accept(target, reply);
      }
    };
  }
}

package dev.rondo.etcd.companion.recording;

import io.grpc.ServerCall;
import java.util.function.Consumer;

/** Passes what a client does in a call through a {@link CallGate}. */
final class GatedCallListener<RequestT> extends ServerCall.Listener<RequestT> {
  private final CallGate gate;
  private final ServerCall.Listener<RequestT> service;
  private final Consumer<RequestT> onRequest;
  private final Runnable onEnd;

  /** {@code onRequest} and {@code onEnd} run immediately, even while the gate is shut. */
  GatedCallListener(
      CallGate gate,
      ServerCall.Listener<RequestT> service,
      Consumer<RequestT> onRequest,
      Runnable onEnd) {
    this.gate = gate;
    this.service = service;
    this.onRequest = onRequest;
    this.onEnd = onEnd;
  }

  @Override
  public void onMessage(RequestT request) {
    onRequest.accept(request);
    gate.pass(() -> service.onMessage(request));
  }

  @Override
  public void onHalfClose() {
    gate.pass(service::onHalfClose);
  }

  @Override
  public void onReady() {
    gate.pass(service::onReady);
  }

  @Override
  public void onCancel() {
    onEnd.run();
    gate.passCleanup(service::onCancel);
  }

  @Override
  public void onComplete() {
    onEnd.run();
    gate.passCleanup(service::onComplete);
  }
}

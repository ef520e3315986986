package dev.rondo.etcd.companion.engine;

import dev.rondo.etcd.wire.Member;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes this member's name and client URLs to all members. Retries until this succeeds. */
final class Publisher implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Publisher.class);
  private static final Duration RETRY = Duration.ofMillis(100);

  private final Member self;
  private final Proposals proposals;
  private final EngineExecutors engineExecutors;
  private volatile boolean isClosed;

  Publisher(EngineSettings settings, Proposals proposals, EngineExecutors engineExecutors) {
    this.self =
        Member.newBuilder()
            .setID(settings.memberId())
            .setName(settings.name())
            .addAllClientURLs(settings.clientUrls())
            .build();
    this.proposals = proposals;
    this.engineExecutors = engineExecutors;
  }

  void publish() {
    var unused =
        proposals
            .proposeOwn(Command.newBuilder().setMemberPublish(self))
            .whenComplete((done, failure) -> published(failure));
  }

  private void published(@Nullable Throwable failure) {
    if (failure != null && !isClosed) {
      log.debug("cannot publish this member's name and client URLs yet; retrying", failure);
      engineExecutors.after(RETRY, this::publish);
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}

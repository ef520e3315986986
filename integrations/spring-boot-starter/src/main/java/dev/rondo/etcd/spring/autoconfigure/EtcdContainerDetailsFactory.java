package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.spring.EtcdConnectionDetails;
import dev.rondo.etcd.testcontainers.EtcdContainer;
import java.util.List;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Makes {@code @ServiceConnection} work on an {@link EtcdContainer}. */
final class EtcdContainerDetailsFactory
    extends ContainerConnectionDetailsFactory<EtcdContainer, EtcdConnectionDetails> {
  @Override
  protected EtcdConnectionDetails getContainerConnectionDetails(
      ContainerConnectionSource<EtcdContainer> source) {
    return new MappedEndpoint(source);
  }

  private static final class MappedEndpoint extends ContainerConnectionDetails<EtcdContainer>
      implements EtcdConnectionDetails {
    MappedEndpoint(ContainerConnectionSource<EtcdContainer> source) {
      super(source);
    }

    @Override
    public List<String> endpoints() {
      return List.of(getContainer().endpoint());
    }
  }
}

package dev.rondo.etcd.spring;

import java.util.List;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * Says where etcd is. A bean of this type takes the place of {@code rondo.etcd.endpoints}, {@code
 * discovery} and {@code follow-members}. The other properties still apply.
 */
@FunctionalInterface
public interface EtcdConnectionDetails extends ConnectionDetails {
  /** Returns at least one endpoint, such as {@code http://10.0.0.1:2379}. */
  List<String> endpoints();
}

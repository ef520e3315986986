package dev.rondo.etcd.spring;

import java.util.List;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * Supplies the etcd endpoints from code instead of from properties. A bean of this type replaces
 * {@code rondo.etcd.endpoints}, {@code rondo.etcd.discovery.*} and {@code
 * rondo.etcd.follow-members.*}. All other properties still apply.
 *
 * <p>If the application uses {@code spring.config.import=etcd:}, the client connects before any
 * bean exists. Startup then fails if this bean's endpoints differ from {@code
 * rondo.etcd.endpoints}.
 */
@FunctionalInterface
public interface EtcdConnectionDetails extends ConnectionDetails {
  /** Returns at least one endpoint, such as {@code http://10.0.0.1:2379}. */
  List<String> endpoints();
}

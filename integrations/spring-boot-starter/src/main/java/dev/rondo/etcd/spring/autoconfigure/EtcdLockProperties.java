package dev.rondo.etcd.spring.autoconfigure;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the lock registry for Spring Integration.
 *
 * @param enabled Whether to declare an etcd LockRegistry bean if Spring Integration is on the class
 *     path.
 * @param prefix Key prefix of the locks. Applications with the same prefix share their locks. An
 *     empty value means that there is no prefix.
 * @param ttl Time to live (TTL) of the locks, which is how long other processes have to wait for a
 *     lock whose holder has crashed.
 */
@ConfigurationProperties(EtcdLockProperties.PREFIX)
public record EtcdLockProperties(
    @DefaultValue("true") Boolean enabled,
    @DefaultValue("locks/") String prefix,
    @DefaultValue("10s") Duration ttl) {
  static final String PREFIX = "rondo.etcd.locks";
}

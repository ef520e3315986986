package dev.rondo.etcd.spring.autoconfigure;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the lock registry.
 *
 * @param enabled Whether to declare a LockRegistry if the application has Spring Integration.
 * @param prefix Prefix of the keys of the locks. May be empty.
 * @param ttl How long others wait for the locks of a process that has crashed.
 */
@ConfigurationProperties(EtcdLockProperties.PREFIX)
record EtcdLockProperties(
    @DefaultValue("true") Boolean enabled,
    @DefaultValue("locks/") String prefix,
    @DefaultValue("10s") Duration ttl) {
  static final String PREFIX = "rondo.etcd.locks";
}

<?xml version="1.0" encoding="UTF-8"?>
<!-- Hazelcast for a clustered Vert.x, on 127.0.0.1 alone. cluster.port and cluster.members are system properties. -->
<hazelcast xmlns="http://www.hazelcast.com/schema/config">
  <cluster-name>counter</cluster-name>

  <properties>
    <property name="hazelcast.phone.home.enabled">false</property>
    <property name="hazelcast.logging.type">slf4j</property>
    <property name="hazelcast.socket.bind.any">false</property>
    <!-- By default one lost call could hide a starting node for two minutes. -->
    <property name="hazelcast.operation.call.timeout.millis">5000</property>
    <!-- Members that have missed each other would by default meet after five minutes. -->
    <property name="hazelcast.merge.first.run.delay.seconds">5</property>
    <property name="hazelcast.merge.next.run.delay.seconds">5</property>
  </properties>

  <network>
    <port auto-increment="false">${cluster.port}</port>
    <interfaces enabled="true">
      <interface>127.0.0.1</interface>
    </interfaces>
    <join>
      <auto-detection enabled="false"/>
      <multicast enabled="false"/>
      <tcp-ip enabled="true">
        <members>${cluster.members}</members>
      </tcp-ip>
    </join>
  </network>

  <!-- What vertx-hazelcast needs. -->
  <multimap name="__vertx.subs">
    <backup-count>1</backup-count>
    <value-collection-type>SET</value-collection-type>
  </multimap>
  <map name="__vertx.haInfo">
    <backup-count>1</backup-count>
  </map>
  <map name="__vertx.nodeInfo">
    <backup-count>1</backup-count>
  </map>
</hazelcast>

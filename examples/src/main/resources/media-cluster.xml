<?xml version="1.0" encoding="UTF-8"?>
<!-- Hazelcast for the media example. media.host, media.port and media.members are system properties. -->
<hazelcast xmlns="http://www.hazelcast.com/schema/config">
  <cluster-name>media</cluster-name>

  <properties>
    <property name="hazelcast.phone.home.enabled">false</property>
    <property name="hazelcast.logging.type">slf4j</property>
    <property name="hazelcast.socket.bind.any">false</property>
    <property name="hazelcast.wait.seconds.before.join">0</property>
    <property name="hazelcast.partition.count">31</property>
    <!-- By default a lost host would stay a member for a minute, and messages to it would get no answer. -->
    <property name="hazelcast.heartbeat.interval.seconds">1</property>
    <property name="hazelcast.max.no.heartbeat.seconds">5</property>
    <property name="hazelcast.operation.call.timeout.millis">5000</property>
    <!-- Members that have lost each other would by default meet again after five minutes. -->
    <property name="hazelcast.merge.first.run.delay.seconds">1</property>
    <property name="hazelcast.merge.next.run.delay.seconds">1</property>
    <property name="hazelcast.socket.connect.timeout.seconds">2</property>
    <!-- By default a connection that a lost host has never answered would stall other connections for two hours. -->
    <property name="hazelcast.socket.keep.idle">2</property>
    <property name="hazelcast.socket.keep.interval">2</property>
    <property name="hazelcast.socket.keep.count">3</property>
  </properties>

  <network>
    <port auto-increment="false">${media.port}</port>
    <interfaces enabled="true">
      <interface>${media.host}</interface>
    </interfaces>
    <join>
      <auto-detection enabled="false"/>
      <multicast enabled="false"/>
      <tcp-ip enabled="true">
        <members>${media.members}</members>
      </tcp-ip>
    </join>
  </network>

  <!-- What vertx-hazelcast needs. -->
  <multimap name="__vertx.subs">
    <!-- After a merge, the registration of each consumer could wait 5 s for its backup. -->
    <backup-count>0</backup-count>
    <async-backup-count>1</async-backup-count>
    <value-collection-type>SET</value-collection-type>
  </multimap>
  <map name="__vertx.haInfo">
    <backup-count>1</backup-count>
  </map>
  <map name="__vertx.nodeInfo">
    <backup-count>1</backup-count>
  </map>
</hazelcast>

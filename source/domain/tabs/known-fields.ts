import { isPlainObject } from '../base/plain-object.ts';

/**
 * Which fields of a machine configuration may be shown. No schema says that, so each field is decided here, and a test
 * fails while published-fields.ts has one that is missing. All that Talos redacts (`Redact` in pkg/machinery/config/types)
 * is secret, and so is free text that often holds a secret. A field that is not listed stays hidden.
 * In the notation, `a` may be shown, `a!` is secret, `a#` is secret even in its keys, and `a~` holds arbitrary fields that
 * are checked by name and value. `a(b c)` has subfields, `a!(b c)` is secret except for them, and `*` matches any name.
 * Lists are not marked.
 */
const linkFields =
  'up mtu addresses(address routePriority scope) routes(destination gateway source metric mtu table) multicast';
const trimFields = 'interval chunkSize chunkDelay minLength';
const encryptionFields =
  'encryption(provider keys(slot static(passphrase!) nodeID kms(endpoint) tpm(checkSecurebootStatusOnEnroll options(pcrs)) lockToState) cipher keySize blockSize options allowDiscards)';

const dependencyFields = 'dependsOn(paths network networks time containers~)';

const configFieldSpec = `
v1alpha1: version debug persist machine(type token! ca(crt~ key!) acceptedCAs(crt~) certSANs
  controlPlane(controllerManager(disabled) scheduler(disabled)) kubelet(image clusterDNS extraArgs~
  extraMounts(destination type source options uidMappings(containerID hostID size) gidMappings(containerID
  hostID size)) extraConfig~ credentialProviderConfig! defaultRuntimeSeccompProfileEnabled registerWithFQDN
  nodeIP(validSubnets) skipNodeRegistration disableManifestsDirectory) pods!(apiVersion kind metadata(name
  namespace) spec(hostNetwork priorityClassName containers(name image env!) initContainers(name image env!)))
  network(hostname interfaces(interface deviceSelector(busPath hardwareAddr permanentAddr pciID driver
  physical) cidr addresses routes(network gateway source metric mtu) bond(interfaces deviceSelectors(busPath
  hardwareAddr permanentAddr pciID driver physical) arpIPTarget mode xmitHashPolicy lacpRate adActorSystem
  arpValidate arpAllTargets primary primaryReselect failOverMac adSelect miimon updelay downdelay
  arpInterval resendIgmp minLinks lpInterval packetsPerSlave numPeerNotif tlbDynamicLb allSlavesActive
  useCarrier adActorSysPrio adUserPortKey peerNotifyDelay) bridge(interfaces stp(enabled)
  vlan(vlanFiltering)) bridgePort(master) vlans(cidr addresses routes(network gateway source metric mtu) dhcp
  vlanId mtu vip(ip equinixMetal(apiToken!) hcloud(apiToken!)) dhcpOptions(routeMetric ipv4 ipv6 duidv6))
  mtu dhcp ignore dummy dhcpOptions(routeMetric ipv4 ipv6 duidv6) wireguard(privateKey! listenPort
  firewallMark peers(publicKey endpoint persistentKeepaliveInterval allowedIPs)) vip(ip
  equinixMetal(apiToken!) hcloud(apiToken!))) nameservers searchDomains extraHostEntries(ip aliases)
  kubespan(enabled advertiseKubernetesNetworks allowDownPeerBypass harvestExtraEndpoints mtu
  filters(endpoints excludeAdvertisedNetworks)) disableSearchDomain) install(disk diskSelector(size name
  model serial modalias uuid wwid type busPath) extraKernelArgs~ image wipe legacyBIOSSupport
  grubUseUKICmdline bootloader extensions(image)) files(content! permissions path op) env! time(disabled servers
  bootTimeout) sysctls(*) sysfs(*) registries(mirrors(*(endpoints overridePath skipFallback))
  config(*(tls(clientIdentity(crt~ key!) ca~ insecureSkipVerify) auth!))) systemDiskEncryption(state(provider
  keys(static(passphrase!) nodeID kms(endpoint) slot tpm(checkSecurebootStatusOnEnroll)) cipher keySize
  blockSize options) ephemeral(provider keys(static(passphrase!) nodeID kms(endpoint) slot
  tpm(checkSecurebootStatusOnEnroll)) cipher keySize blockSize options)) features(rbac stableHostname
  kubernetesTalosAPIAccess(enabled allowedRoles allowedKubernetesNamespaces) apidCheckExtKeyUsage trustdCheckExtKeyUsage
  diskQuotaSupport kubePrism(enabled port) hostDNS(enabled forwardKubeDNSToHost resolveMemberNames)
  imageCache(localEnabled) nodeAddressSortAlgorithm) udev(rules) logging(destinations(endpoint format
  extraTags!)) kernel(modules(name parameters)) seccompProfiles(name value~) baseRuntimeSpecOverrides~
  nodeLabels(*) nodeAnnotations~ nodeTaints(*) disks(device partitions(size mountpoint))) cluster(id! secret!
  controlPlane(endpoint localAPIServerPort) clusterName network(cni(name urls flannel(extraArgs~
  kubeNetworkPoliciesEnabled)) dnsDomain podSubnets serviceSubnets) token! aescbcEncryptionSecret!
  secretboxEncryptionSecret! ca(crt~ key!) acceptedCAs(crt~) aggregatorCA(crt~ key!) serviceAccount(key!)
  apiServer(image extraArgs~ extraVolumes(hostPath mountPath readonly) env! certSANs
  disablePodSecurityPolicy admissionControl(name configuration~) auditPolicy~ resources~
  authorizationConfig(type name webhook~)) controllerManager(image extraArgs~ extraVolumes(hostPath
  mountPath readonly) env! resources~) proxy(disabled image mode extraArgs~) scheduler(image extraArgs~
  extraVolumes(hostPath mountPath readonly) env! resources~ config~) discovery(enabled
  registries(kubernetes(disabled) service(disabled endpoint))) etcd(image ca(crt~ key!) extraArgs~
  subnet advertisedSubnets listenSubnets) coreDNS(disabled image) externalCloudProvider(enabled manifests)
  extraManifests extraManifestHeaders! inlineManifests(name contents!) adminKubeconfig(certLifetime)
  allowSchedulingOnMasters allowSchedulingOnControlPlanes)
BGPInstanceConfig: vrf localASN routerID routeSource advertise multipath maxPaths installRoutes
  importRoutes(bgpInstance prefixes) neighbors(address link peerASN localASN passive holdTime authPassword!
  ebgpMultiHop gracefulRestart(enabled notification) bfd(transmitInterval receiveInterval detectMultiplier))
BlackholeRouteConfig: metric
BondConfig: hardwareAddr links bondMode miimon updelay downdelay useCarrier xmitHashPolicy arpInterval
  arpIpTargets nsIp6Targets arpValidate arpAllTargets lacpRate failOverMac adSelect adActorSysPrio
  adUserPortKey adLACPActive primary primaryReselect resendIGMP minLinks lpInterval packetsPerSlave numPeerNotif
  tlbLogicalLb allSlavesActive peerNotifDelay missedMax ${linkFields}
BridgeConfig: hardwareAddr links stp(enabled) vlan(filtering) ${linkFields}
CPUPartitionConfig: init(cpus) system(cpus) podruntime(cpus) kubepods(cpus) taloscontainers(cpus)
  virtualMachines(cpus slices(name cpus exclusive))
CPUScalingConfig: selector(match) governor energyPerformancePreference minFrequencyKhz maxFrequencyKhz
CRIBaseRuntimeSpecConfig: overrides~
CRICustomizationConfig: content!
ContainerConfig: image entrypoint! args! workingDir runAs(uid gid) environment! mounts(userVolume(name
  destination options) volume(name destination options) tmpfs(destination size options) hostPath(source destination
  options)) devices(rawVolume(name destination)) security(profile capabilities(add drop) machinedAccess readOnlyRootFS
  seccompProfile(type localhostProfile)) network(mode) resources(limits(cpu memory swap)) ${dependencyFields}
  lifecycle(restart(policy maxRetries delay maxDelay) stopTimeout ${dependencyFields} healthCheck(tcp(port)
  http(port path) grpc(port service) initialDelay interval timeout failureThreshold))
ContentLibraryConfig: backing(volume)
DHCPv4Config: routeMetric ignoreHostname clientIdentifier duidRaw ignoreRoutes
DHCPv6Config: routeMetric ignoreHostname clientIdentifier duidRaw
DiscoveryIdentityConfig: clusterID! clusterSecret!
DiscoveryServiceConfig: endpoint
DiskSMARTConfig: interval
DummyLinkConfig: hardwareAddr ${linkFields}
EnvironmentConfig: variables!
EtcFileConfig: mode contents!
EtcdCAConfig: issuingCA(cert~ key!) acceptedCAs~
EtcdMemberConfig: image extraArgs~ advertisedSubnets listenSubnets
EthernetConfig: features(*) rings(rx tx rx-mini rx-jumbo rx-buf-len cqe-size tx-push rx-push tx-push-buf-len
  tcp-data-split) channels(rx tx other combined) wakeOnLan flowControl(rx tx autoneg) selector(match)
EventSinkConfig: endpoint
ExistingVolumeConfig: discovery(volumeSelector(match)) mount(readOnly disableAccessTime secure) trim(enabled
  ${trimFields}) scrub(enabled interval)
ExtensionServiceConfig: configFiles(content! mountPath) environment!
ExternalVolumeConfig: filesystemType mount(readOnly disableAccessTime secure virtiofs(tag) nfs(server path version
  port transport mountPort mountTransport locking recovery timeout retransmissions readSize writeSize connections
  reservedPort security))
FilesystemScrubConfig: interval
FilesystemTrimConfig: ${trimFields}
HCloudVIPConfig: link apiToken!
HTTPProbeConfig: interval failureThreshold url timeout
HostnameConfig: auto hostname
ImageCacheConfig: local(enabled)
ImageVerificationConfig: rules(image skip deny keyless(issuer subject subjectRegex) publicKey(certificate~))
InlineDataVolumeConfig: secret files(*(mode contents!))
InlineDataVolumeConfig with secret: secret files#
KernelModuleConfig: parameters
KmsgLogConfig: url extraTags!
KubeAPIServerCAConfig: issuingCA(cert~ key!) acceptedCAs~
KubeAPIServerConfig: image extraArgs~ env! resources~ apiPort certExtraSANs startupProbes
KubeAdmissionControlConfig: configuration~
KubeAggregatorCAConfig: issuingCA(cert~ key!) acceptedCAs~
KubeAuditPolicyConfig: configuration~
KubeAuthenticationConfig: configuration~
KubeAuthenticationWebhookConfig: version cacheTTL kubeconfig!
KubeAuthorizerConfig: type webhook~ kubeconfig!
KubeClusterConfig: clusterName endpoint
KubeControllerManagerConfig: enabled image extraArgs~ env! resources~
KubeCoreDNSConfig: enabled image
KubeCredentialProviderConfig: configuration! configFiles(name content!)
KubeEtcdEncryptionConfig: config!
KubeExternalManifestConfig: headers! url
KubeFlannelCNIConfig: backendType backendPort backendMTU backendExtraConfig! resources~ extraArgs~
  kubeNetworkPoliciesEnabled kubeNetworkPoliciesArgs~ healthzPort
KubeInlineManifestConfig: manifest!
KubeNetworkConfig: dnsDomain podSubnets serviceSubnets nodeCIDRMaskSizeIPv4 nodeCIDRMaskSizeIPv6
KubeNodeConfig: skipNodeRegistration registerWithFQDN nodeIP(validSubnets) labels(*) annotations~ taints(*)
KubePrismConfig: port tlsServerName readinessCheck
KubeProxyConfig: enabled image mode config~ extraArgs~ resources~
KubeSchedulerConfig: enabled image config~ extraArgs~ env! resources~
KubeServiceAccountConfig: issuer(privateKey! issuerURL) accepted(publicKeys issuers audiences)
KubeSpanConfig: enabled advertiseKubernetesNetworks allowDownPeerBypass harvestExtraEndpoints mtu
  filters(endpoints excludeAdvertisedNetworks peerEndpoints)
KubeSpanEndpointsConfig: extraAnnouncedEndpoints
KubeStaticPodConfig: pod!(apiVersion kind metadata(name namespace) spec(hostNetwork priorityClassName
  containers(name image env!) initContainers(name image env!)))
KubeTalosAPIAccessConfig: allowedRoles allowedKubernetesNamespaces
KubeletConfig: image config~ extraArgs~ clusterDNS defaultRuntimeSeccompProfileEnabled
LVMLogicalVolumeConfig: type mirrors stripes provisioning(volumeGroup minSize maxSize)
LVMVolumeGroupConfig: provisioning(volumeSelector(match))
Layer2VIPConfig: link
LinkAliasConfig: selector(match)
LinkConfig: ${linkFields}
MacVLANConfig: mode parent hardwareAddr ${linkFields}
NetworkDefaultActionConfig: ingress
NetworkLinkIngressConfig: destinationAddresses
NetworkRuleConfig: portSelector(ports protocol) ingress(subnet except)
OOMConfig: triggerExpression cgroupRankingExpression strictCgroupClassOrdering sampleInterval
PCIDriverRebindConfig: targetDriver
RAIDArrayConfig: level metadata provisioning(volumeSelector(match))
RawVolumeConfig: provisioning(diskSelector(match) grow minSize maxSize) ${encryptionFields}
RegistryAuthConfig: username password! auth! identityToken!
RegistryMirrorConfig: endpoints(url overridePath) skipFallback
RegistryTLSConfig: clientIdentity(crt~ key! cert~) ca~ insecureSkipVerify
ResolverConfig: nameservers(address protocol tlsServerName) searchDomains(domains disableDefault)
  hostDNS(enabled forwardKubeDNSToHost resolveMemberNames logLevel)
RoutingRuleConfig: src dst table action iifName oifName fwMark fwMask
SeccompProfileConfig: profile~
SecurityProfileConfig: workloadIsolation selinuxCategories ignoreCtrlAltDelete
SideroLinkConfig: apiUrl uniqueToken!
StaticEndpointsConfig: addresses hostnames
StaticHostConfig: hostnames
StoragePoolConfig: volume(name)
SwapVolumeConfig: provisioning(diskSelector(match) grow minSize maxSize) ${encryptionFields}
SysctlConfig: params(*)
SysfsConfig: params(*)
TCPProbeConfig: interval failureThreshold endpoint timeout
TimeSyncConfig: enabled bootTimeout ntp(servers useNTS) ptp(devices)
TrustedRootsConfig: certificates~
UdevRulesConfig: rules
UnattendedInstallConfig: reboot installer(image) provisioning(diskSelector(match) wipe)
UserVolumeConfig: provisioning(diskSelector(match) grow minSize maxSize) filesystem(type projectQuotaSupport
  xfs(minAllocationGroupSize)) ${encryptionFields} volumeType mount(disableAccessTime secure owner group mode)
  trim(enabled ${trimFields}) scrub(enabled interval)
VLANConfig: vlanID vlanMode parent ${linkFields}
VRFConfig: hardwareAddr links table ${linkFields}
VXLANConfig: id local group parent port learning hardwareAddr ${linkFields}
VethConfig: peer(name ${linkFields}) ${linkFields}
VirtualMachineConfig: powerState profile cpu(count limit slice topology(sockets cores threads pinning(emulator
  vcpus(vcpu cpus)))) memory(size ballooning(enabled) numa(mode nodes)) firmware(type secureBoot(enabled))
  disks(name type bus format pool size bootOrder provision(blank fromImage(library file digest)))
  networking(interfaces(name link attachment hardwareAddr trustGuestRxFilters)) console(serial(enabled) vnc(enabled))
  video(model vramMiB) guest(agent(enabled) cloudInit(pool metaData~ networkConfig! userData!))
VirtualMachineProfileConfig: machine cpu(mode model fallback features(name policy)) timers(hpet(enabled)
  pit(tickPolicy) rtc(tickPolicy))
VolumeConfig: provisioning(diskSelector(match) grow minSize maxSize) ${encryptionFields} mount(secure
  disableAccessTime) filesystem(xfs(minAllocationGroupSize)) trim(enabled ${trimFields}) scrub(enabled interval)
WatchdogTimerConfig: device timeout
WireguardConfig: privateKey! listenPort firewallMark peers(publicKey presharedKey! endpoint
  persistentKeepaliveInterval allowedIPs) ${linkFields}
WorkloadResourceConfig: reserved(memory) kubepods(memory(limit)) taloscontainers(memory(limit))
  virtualMachines(memory(limit))
ZswapConfig: maxPoolPercent shrinkerEnabled
`;

export interface KnownConfigField {
  /** A field with the rule `any` may hold arbitrary subfields, which are checked one by one. */
  readonly rule: 'shown' | 'secret' | 'any';
  /** The subfields, or null if there are none. For a secret field, only those that may be shown are listed. */
  readonly fields: ReadonlyMap<string, KnownConfigField> | null;
  /** The keys below it are secret too, so it is only shown and compared as a whole. */
  readonly hasSecretKeys?: true;
}

const ruleBySuffix: Readonly<Record<string, KnownConfigField['rule']>> = { '!': 'secret', '#': 'secret', '~': 'any' };

/** Parses `a b! c(d e)` up to the closing bracket. `words` is reversed, and is consumed from its end. */
function parseFields(words: string[]): ReadonlyMap<string, KnownConfigField> {
  const fields = new Map<string, KnownConfigField>();
  for (let word = words.pop(); word !== undefined && word !== ')'; word = words.pop()) {
    const rule = ruleBySuffix[word.slice(-1)] ?? 'shown';
    const isOpen = words.at(-1) === '(';
    if (isOpen) words.pop();
    fields.set(rule === 'shown' ? word : word.slice(0, -1), {
      rule,
      fields: isOpen ? parseFields(words) : null,
      ...(word.endsWith('#') && { hasSecretKeys: true }),
    });
  }
  return fields;
}

const commonFields = 'apiVersion kind name';

function parseKindEntry(line: string): readonly [kind: string, field: KnownConfigField] {
  const [kind = '', fields = ''] = line.split(':');
  const words = `${commonFields} ${fields}`.match(/[()]|[^\s()]+/g) ?? [];
  return [kind, { rule: 'shown', fields: parseFields(words.toReversed()) }];
}

/** Each line of the spec defines one kind. An indented line continues the previous line. */
const fieldsByKind = new Map(
  configFieldSpec
    .trim()
    .split(/\n(?! )/)
    .map(parseKindEntry),
);

const unknownKindFields = parseKindEntry('unknown:')[1];

/** @param kind - null for the main v1alpha1 document, which has no kind */
export function getFieldsForKind(kind: unknown): KnownConfigField {
  return fieldsByKind.get(kind === null ? 'v1alpha1' : String(kind)) ?? unknownKindFields;
}

/** With `secret: true`, a document may hide more. For a comparison, `documents` has both sides. */
export function getFieldsForDocuments(kind: unknown, documents: readonly unknown[]): KnownConfigField {
  const isSecret = documents.some((document) => isPlainObject(document) && Boolean(document.secret));
  return (isSecret ? fieldsByKind.get(`${String(kind)} with secret`) : undefined) ?? getFieldsForKind(kind);
}

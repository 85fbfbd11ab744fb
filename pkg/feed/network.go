package feed

import "net/netip"

// ipv4PrefixBits and ipv6PrefixBits are the prefix lengths of a network in IPv4 and IPv6: a provider or a large part of one,
// not a household.
const ipv4PrefixBits, ipv6PrefixBits = 16, 32

// Network returns the large network that contains an address, such as 203.0.0.0/16, or "" for an invalid address.
func Network(host string) string {
	a, err := netip.ParseAddr(host)
	if err != nil {
		return ""
	}

	bits := ipv6PrefixBits
	if a = a.Unmap().WithZone(""); a.Is4() {
		bits = ipv4PrefixBits
	}

	p, err := a.Prefix(bits)
	if err != nil {
		return ""
	}

	return p.String()
}

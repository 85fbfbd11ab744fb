package feed

import "net/netip"

// The prefix lengths to which Network truncates an address. They identify an internet provider, not a household.
const ipv4PrefixBits, ipv6PrefixBits = 16, 32

// Network anonymizes an IP address by returning the large network that contains it, such as 203.0.0.0/16. It returns ""
// for an invalid address.
func Network(host string) string {
	address, err := netip.ParseAddr(host)
	if err != nil {
		return ""
	}

	address = address.Unmap().WithZone("")
	bits := ipv6PrefixBits
	if address.Is4() {
		bits = ipv4PrefixBits
	}

	return netip.PrefixFrom(address, bits).Masked().String()
}

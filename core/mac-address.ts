/** The address of an Ethernet card, as `ip link` prints it. */
export const MAC_ADDRESS = /^[0-9a-fA-F]{2}(:[0-9a-fA-F]{2}){5}$/;
